import type { Action } from '../../actions/action.ts';
import { holdsCredential } from '../../facts/audit/credentials.ts';
import { fileKey, unitKey } from '../../facts/keys.ts';
import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import type { StepsByNode, StepHandle, SomeStep } from '../board/step-handle.ts';
import { after } from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import { isFields, readYaml } from '../changes/read-yaml.ts';
import type { Fields } from '../changes/read-yaml.ts';
import { kubeletConfiguration } from '../documents/kubeadm-shared.ts';
import { KUBELET_UNIT, kubeletInputs } from '../files/kubelet.ts';
import { ownKubeletSettings } from '../files/patches.ts';
import type { Preparation } from '../machine/prepare.ts';
import { withFields } from '../repair/yaml-edit.ts';
import type { Planning } from '../deploy/planning.ts';
import { joinStateOf, hostIdOfNode, traitsOf, isControlPlane } from '../deploy/planning.ts';
import { goal, means } from '../board/step-types.ts';
import type { Draft } from '../board/step-types.ts';
import { runsOtherKubelet } from '../upgrade/other-versions.ts';
import { differingFields } from './differing-fields.ts';
import { kubeletZeros } from './kubelet-zeros.ts';
import { mergePatch } from './merge-patch.ts';

const kubeletStep = (node: string): string => `${node}/kubelet`;

/** Minimum number of workers whose kubelets restart in parallel. In large clusters it is a twentieth of them, so that a setting that breaks kubelets stops early. */
const FEWEST_AT_ONCE = 3;
const GROUPS = 20;
const READY_SECONDS = 120;

interface KubeletSteps {
  readonly byNode: StepsByNode;
  readonly last: readonly StepHandle[];
}

/**
 * Drafts the settings of running kubelets. A kubelet also restarts if its files have changed since it started. Control planes go one after another, then workers in small batches.
 * If a node does not become Ready again, no other batch follows.
 */
export function planKubelets(planning: Planning, contexts: readonly NodeContext[], prepared: ReadonlyMap<string, Preparation>): KubeletSteps {
  const differing = settingsReader(planning);
  const steps = new Map<string, SomeStep>();
  const plan = (context: NodeContext, turns: Turns): void => {
    const draft = kubeletDraft(planning, context, differing(context));
    if (draft !== undefined) steps.set(context.node.name, turns.add({ ...draft, needs: after(prepared.get(context.node.name)?.machine) }));
  };
  const turns = new Turns(planning.board);
  const workers = contexts.filter((context) => !isControlPlane(context));
  turns.inBatches(contexts.filter(isControlPlane), 1, plan);
  turns.inBatches(workers, Math.max(FEWEST_AT_ONCE, Math.ceil(workers.length / GROUPS)), plan);
  return { byNode: steps, last: turns.last() };
}

function kubeletDraft(planning: Planning, context: NodeContext, settings: readonly Planned<Action>[]): Draft | undefined {
  const { name } = context.node;
  const [id, hostId] = [kubeletStep(name), hostIdOfNode(context)];
  const unit: Action = { kind: 'unit', unit: KUBELET_UNIT, want: 'running', inputs: kubeletInputs(planning.wide), onChange: 'restart' };
  planning.board.ask(unit);
  if (joinStateOf(planning, context) !== 'joined') return undefined;
  if (!runsOtherKubelet(planning, context))
    return { id, title: settings.length === 0 ? 'restart the kubelet' : 'change the settings of the kubelet', on: { hostId }, actions: [...settings, goal(unit)] };
  // An upgrade writes the settings again, and restarts the kubelet in the node's turn. But kubeadm upgrades only while all control planes are Ready. A kubelet that fails again and
  // again is not stopped: its own upgrade must repair it.
  if (!isControlPlane(context) || planning.board.read(hostId, unitKey(KUBELET_UNIT))?.active !== 'inactive') return undefined;
  return { id, title: 'start the kubelet', on: { hostId }, actions: [goal(unit), means({ kind: 'nodes-ready', nodes: [name], deadlineSeconds: READY_SECONDS })] };
}

/** Compares the configuration of a kubelet with what kubeadm would write there: the shared settings and those of the node. Most nodes have the same one, so it is compared once. */
export function settingsReader(planning: Planning): (context: NodeContext) => readonly Planned<Action>[] {
  const { board } = planning;
  board.look({ probe: 'file', path: KUBELET_CONFIG, text: true });
  const shared = kubeletConfiguration(planning.wide, planning.defaults) as unknown as Fields;
  const texts = new Map<string, string | undefined>();
  return (context) => {
    const { node } = context;
    const file = board.read(hostIdOfNode(context), fileKey(KUBELET_CONFIG));
    const traits = traitsOf(planning, context);
    if (file?.type !== 'file' || file.text === undefined || traits === undefined) return [];
    const own = ownKubeletSettings(node.kubeletConfig.openFor(node.name), traits);
    const key = `${file.sha256} ${JSON.stringify(own)}`;
    if (!texts.has(key)) texts.set(key, changedText(file.text, mergePatch(shared, own)));
    const text = texts.get(key);
    if (text !== undefined && holdsCredential(file.text)) {
      board.refuse(
        kubeletStep(node.name),
        hostIdOfNode(context),
        `${KUBELET_CONFIG} contains a password, a token or a key, which kubewright writes into no plan. Remove it, then run the command again`,
      );
      return [];
    }
    return text === undefined
      ? []
      : [goal({ kind: 'kubelet-settings', node: node.name, path: KUBELET_CONFIG, content: board.texts.add(text), was: { sha256: file.sha256, text: file.text } })];
  };
}

const CRI_SOCKET = `unix://${RUNTIME_SOCKET}`;

/** Returns the text with the wanted settings. Undefined if it already has them, or if it is not the configuration of a kubelet. */
function changedText(text: string, wanted: Fields): string | undefined {
  const found = readYaml(text);
  if (!isFields(found) || found['kind'] !== wanted['kind']) return undefined;
  // Some versions of kubeadm write the socket here, others write it into the kubelet's arguments.
  const socket = found['containerRuntimeEndpoint'];
  const whole: Fields = socket === undefined || socket === '' ? wanted : { ...wanted, containerRuntimeEndpoint: CRI_SOCKET };
  const differing = differingFields(found, whole, kubeletZeros);
  return differing.length === 0 ? undefined : withFields(text, Object.fromEntries(differing.map((field) => [field, whole[field]])));
}
