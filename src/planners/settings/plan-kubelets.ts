import type { Action } from '../../actions/action.ts';
import { holdsCredential } from '../../facts/machine/credentials.ts';
import { textOfFile } from '../../facts/applied-copy.ts';
import { fileKey, unitKey } from '../../facts/keys.ts';
import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { toHostId, type Planned } from '../../plan/plan.ts';
import { RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import { after, type StepsByNode, type StepHandle, type SomeStep } from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { kubeletConfiguration } from '../documents/kubeadm-shared.ts';
import { KUBELET_UNIT, kubeletInputs } from '../files/kubelet.ts';
import { ownKubeletSettings } from '../documents/patches.ts';
import { flagsChanged, kubeletFlagsChange } from '../machine/kubelet-flags.ts';
import type { Preparation } from '../machine/prepare.ts';
import { withFields } from '../documents/yaml-edit.ts';
import { joinStateOf, hostIdOfNode, traitsOf, isControlPlane, type Planning } from '../planning/planning.ts';
import { goal, means, type Draft, type NodeChange, type Setting } from '../board/step-types.ts';
import { runsOtherKubelet } from '../planning/other-versions.ts';
import { differingFields, meaningText } from './differing-fields.ts';
import { kubeletZeros } from './kubelet-zeros.ts';
import { mergePatch } from './merge-patch.ts';
import type { RolloutGroup } from '../../model/rollout.ts';
import { rollOut } from '../drains/roll-out.ts';
import { keepingPods, kubeletsAtOnce } from '../machine/keeping-pods.ts';
import { FIELDS_OF_POLICIES, drainNeedOf, type DrainNeed } from './drained-fields.ts';
import { canariesOf, isReady, provingPods } from '../machine/proving-pods.ts';
import { isOpenOn, withStepRollback } from '../machine/step-rollback.ts';

export const kubeletStep = (node: string): string => `${node}/kubelet`;

const READY_SECONDS = 120;

interface KubeletNeeds {
  readonly prepared: ReadonlyMap<string, Preparation>;
  readonly rollout: readonly RolloutGroup[];
}

interface KubeletSteps {
  readonly byNode: StepsByNode;
  readonly last: readonly StepHandle[];
}

/**
 * Drafts the settings of running kubelets. A kubelet also restarts if its files have changed since it started.
 * One worker of each pool goes first, then one control plane after another, then the other workers in small batches.
 * If a node loses pods or starts no new one, no other batch follows.
 * Nodes whose settings need a drain take turns as in an upgrade.
 */
export function planKubelets(
  planning: Planning,
  contexts: readonly NodeContext[],
  { prepared, rollout }: KubeletNeeds,
): KubeletSteps {
  const changeOf = changeReader(planning);
  const changes = new Map(contexts.map((context) => [context, changeOf(context)]));
  const steps = new Map<string, SomeStep>();
  const drafts = new Map(contexts.map((context) => [context, kubeletDraft(planning, context, changes.get(context))]));
  const isDue = (context: NodeContext): boolean =>
    drafts.get(context)?.actions.some(({ role, action }) => role === 'goal' && isOpenOn(planning, context, action)) ===
    true;
  const rolling = (context: NodeContext): NodeChange | undefined => drafts.get(context)?.changes?.[0];
  const plan = (context: NodeContext, turns: Turns): void => {
    const draft = steps.has(context.node.name) ? undefined : drafts.get(context);
    if (draft !== undefined)
      steps.set(context.node.name, turns.add({ ...draft, needs: after(prepared.get(context.node.name)?.machine) }));
  };
  const drained = new Set(
    contexts.filter(
      (context) => changes.get(context)?.drain !== undefined && joinStateOf(planning, context) === 'joined',
    ),
  );
  const inPlace = contexts.filter((context) => !drained.has(context));
  const turns = new Turns(planning.board);
  const controlPlanes = inPlace.filter(isControlPlane);
  const stopped = controlPlanes.filter((context) => !runsKubelet(planning, context));
  const canaries = canariesOf(planning, inPlace.filter(isDue), rolling);
  turns.inBatches([...stopped, ...canaries, ...controlPlanes], 1, plan);
  // The pods of a node that is not Ready never end, and the new settings may be what repairs it.
  const drains = (context: NodeContext): boolean => isReady(planning, context);
  if (drained.size > 0)
    rollOut(planning, {
      purpose: 'kubelet',
      contexts: [...drained],
      groups: rollout,
      canaries: canariesOf(planning, [...drained], rolling),
      turns,
      isDue: () => true,
      drains,
      changeOf: rolling,
      work: plan,
    });
  const workers = inPlace.filter((context) => !isControlPlane(context));
  if (canaries.length === 0) turns.inBatches(workers.filter(isDue).slice(0, 1), 1, plan);
  turns.inBatches(workers, kubeletsAtOnce(workers.length), plan);
  return { byNode: steps, last: turns.last() };
}

const runsKubelet = ({ board }: Planning, context: NodeContext): boolean =>
  board.read(hostIdOfNode(context), unitKey(KUBELET_UNIT))?.active === 'active';

function kubeletDraft(planning: Planning, context: NodeContext, change: KubeletChange | undefined): Draft | undefined {
  const { name } = context.node;
  const [id, hostId] = [kubeletStep(name), hostIdOfNode(context)];
  const unit: Action = {
    kind: 'unit',
    unit: KUBELET_UNIT,
    want: 'running',
    inputs: kubeletInputs(planning.wide),
    onChange: 'restart',
  };
  planning.board.ask(unit);
  if (joinStateOf(planning, context) !== 'joined') return undefined;
  if (!runsOtherKubelet(planning, context) || change?.drain !== undefined)
    return { id, on: { hostId }, ...restartWith(planning, context, change, unit) };
  // An upgrade writes the settings again, and restarts the kubelet in the node's turn. But kubeadm upgrades only while
  // all control planes are Ready. A kubelet that fails again and again is not stopped: its own upgrade must repair it.
  if (!isControlPlane(context) || planning.board.read(hostId, unitKey(KUBELET_UNIT))?.active !== 'inactive')
    return undefined;
  return {
    id,
    title: 'start the kubelet',
    exempt: 'it is a cure',
    on: { hostId },
    actions: [goal(unit), means({ kind: 'nodes-ready', nodes: [name], deadlineSeconds: READY_SECONDS })],
  };
}

function restartWith(
  planning: Planning,
  context: NodeContext,
  change: KubeletChange | undefined,
  unit: Action,
): Pick<Draft, 'title' | 'changes' | 'actions'> {
  const why = change?.drain === undefined ? '' : `, with a drain for ${change.drain.fields.join(', ')}`;
  const flags = kubeletFlagsChange(planning, context);
  const changes = [change?.action, flags].filter((action) => action !== undefined);
  const title = changes.length === 0 ? 'restart the kubelet' : `change the settings of the kubelet${why}`;
  const actions = [...changes, goal(unit)];
  const keys = change?.fields.map((field) => `kubelet.config.${field}`) ?? [];
  if (flags !== undefined) keys.push('kubelet.extraArgs');
  const settings = [...(change?.settings ?? []), ...(flags === undefined ? [] : flagsChanged(planning, context))];
  const node = context.node.name;
  const ofNode = { node, topic: 'kubelet', settings } as const;
  // The success of a retry lets the change go on, so it needs a test pod even if the kubelet is down.
  const proven =
    runsKubelet(planning, context) || planning.board.rule.isRetry(ofNode)
      ? provingPods(planning, context, { actions, keys })
      : withStepRollback(planning, context, actions);
  return { title, changes: [ofNode], actions: keepingPods(node, proven) };
}

interface KubeletChange {
  readonly fields: readonly string[];
  readonly settings: readonly Setting[];
  readonly action: Planned<Action>;
  readonly drain: DrainNeed | undefined;
}

/** The settings and flags that a kubelet gets with its upgrade. */
export function upgradeSettingsReader(planning: Planning): (context: NodeContext) => readonly Setting[] {
  const changeOf = changeReader(planning, { isUpgraded: true });
  return (context) => [...(changeOf(context)?.settings ?? []), ...flagsChanged(planning, context)];
}

/** The settings that a kubelet gets with its join. They include the absence of fields that other kubelets have. */
export function joinSettingsOf(planning: Planning, context: NodeContext): readonly Setting[] {
  const traits = traitsOf(planning, context);
  if (traits === undefined) return [];
  const shared = kubeletConfiguration(planning.wide, planning.defaults) as unknown as Fields;
  const wanted = mergePatch(shared, ownKubeletSettings(context, traits));
  const { board } = planning;
  const others = board.account.entries().flatMap(({ name }) => {
    const found = readYaml(textOfFile(board.peekHost(toHostId(name))?.files[KUBELET_CONFIG]));
    return isFields(found) ? Object.keys(found) : [];
  });
  const fields = [...new Set([...Object.keys(wanted), ...others])];
  return fields.map((subject) => ({ subject, to: meaningText(wanted, subject, kubeletZeros) }));
}

/** The fields in which the configuration of a kubelet differs from the file. */
export function differingFieldsReader(planning: Planning): (context: NodeContext) => readonly string[] {
  const changeOf = changeReader(planning);
  return (context) => changeOf(context)?.fields ?? [];
}

/** The action that gives a kubelet its settings, if it has others. */
export function settingsReader(planning: Planning): (context: NodeContext) => readonly Planned<Action>[] {
  const changeOf = changeReader(planning, { isUpgraded: true });
  return (context) => [changeOf(context)].flatMap((change) => change?.action ?? []);
}

/**
 * Compares the configuration of a kubelet with what kubeadm would write there: the shared settings and those of the
 * node. Most nodes have the same one, so it is compared once.
 * Before its upgrade, a kubelet gets only settings that need a drain, because it may not know the others.
 */
function changeReader(
  planning: Planning,
  { isUpgraded = false } = {},
): (context: NodeContext) => KubeletChange | undefined {
  const { board } = planning;
  board.look({ probe: 'file', path: KUBELET_CONFIG, text: true });
  const shared = kubeletConfiguration(planning.wide, planning.defaults) as unknown as Fields;
  const texts = new Map<string, ChangedText | undefined>();
  return (context) => {
    const { node } = context;
    const file = board.read(hostIdOfNode(context), fileKey(KUBELET_CONFIG));
    const traits = traitsOf(planning, context);
    if (file?.type !== 'file' || file.text === undefined || traits === undefined) return undefined;
    const own = ownKubeletSettings(context, traits);
    const isOld = !isUpgraded && joinStateOf(planning, context) === 'joined' && runsOtherKubelet(planning, context);
    const key = `${file.sha256} ${isOld} ${JSON.stringify(own)}`;
    if (!texts.has(key)) texts.set(key, changedText(file.text, mergePatch(shared, own), isOld));
    const changed = texts.get(key);
    if (changed === undefined) return undefined;
    if (holdsCredential(file.text)) {
      const why = `${KUBELET_CONFIG} contains a password, a token or a key, which kubewright writes into no plan. Remove it, then run the command again`;
      return void board.refuse(kubeletStep(node.name), hostIdOfNode(context), why);
    }
    const { text, drain, fields } = changed;
    const states = drain !== undefined && drain.states.length > 0 && { states: drain.states };
    const was = { sha256: file.sha256, text: file.text };
    // Values that kubewright derives from the machine, such as reservations, differ within one change.
    const isDerived = (field: string): boolean => field in own && !(field in node.kubeletConfig.openFor(node.name));
    const settings = changed.settings.map((each) => (isDerived(each.subject) ? { ...each, to: 'derived' } : each));
    return {
      drain,
      fields,
      settings,
      action: goal({
        kind: 'kubelet-settings',
        node: node.name,
        path: KUBELET_CONFIG,
        content: board.texts.add(text),
        was,
        ...states,
      }),
    };
  };
}

interface ChangedText {
  readonly fields: readonly string[];
  readonly settings: readonly Setting[];
  readonly text: string;
  readonly drain: DrainNeed | undefined;
}

const CRI_SOCKET = `unix://${RUNTIME_SOCKET}`;
/** The same socket. On an adopted node, each upgrade writes this name again. */
const KUBEADM_SOCKET = `unix:///var${RUNTIME_SOCKET}`;

/**
 * Returns the text with the wanted settings. Undefined if it already has them,
 * or if it is not the configuration of a kubelet.
 */
function changedText(text: string, wanted: Fields, isOld: boolean): ChangedText | undefined {
  const found = readYaml(text);
  if (!isFields(found) || found['kind'] !== wanted['kind']) return undefined;
  // Some versions of kubeadm write the socket here, others write it into the kubelet's arguments.
  const socket = found['containerRuntimeEndpoint'];
  const containerRuntimeEndpoint = socket === KUBEADM_SOCKET ? socket : CRI_SOCKET;
  const whole: Fields = socket === undefined || socket === '' ? wanted : { ...wanted, containerRuntimeEndpoint };
  const differing = differingFields(found, whole, kubeletZeros).filter(
    (field) => !isOld || FIELDS_OF_POLICIES.includes(field),
  );
  const changed =
    differing.length === 0
      ? undefined
      : withFields(text, Object.fromEntries(differing.map((field) => [field, whole[field]])));
  if (changed === undefined) return undefined;
  const settings = differing.map((subject) => ({
    subject,
    to: meaningText(whole, subject, kubeletZeros),
    from: meaningText(found, subject, kubeletZeros),
  }));
  return { text: changed, fields: differing, settings, drain: drainNeedOf(found, whole) };
}
