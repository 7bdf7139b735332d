import { ELECTED } from '../../facts/damage/ties.ts';
import { missingParts } from '../../facts/kubeadm-addons.ts';
import { wordsOf } from '../machine/machine-causes.ts';
import type { Subject } from '../subjects.ts';
import { quoteLines } from './broken-link.ts';
import type { Advice } from '../../errors/advice.ts';
import { applyAdvice, NO_CURE, seenClusterOf, UNKNOWN_CAUSE, type Damage, type DamageInput } from './damage.ts';
import { isFailing, isHalfRolledOut, objectDamages, objectWords, type IllNodes } from './object-damage.ts';
import { memberNodesOf } from './member-nodes.ts';
import type { ObjectDamage } from './wanted.ts';
import { ciliumAgentDamage } from './cilium-agent.ts';
import { priced } from './costs.ts';
import { consentNameOf, objectCosts } from './object-costs.ts';
import type { SeenPod } from '../../facts/damage/inspection.ts';

const ADMIN_BINDING = 'kubeadm:cluster-admins';
const FORBIDDEN = 403;
/** What a container waits for while it starts. Nothing, if it runs. */
const STARTING = ['', 'ContainerCreating', 'PodInitializing'];

/** The API works, but gives administrators no rights. */
export function rejectedLogin({ inspections, expected }: DamageInput): readonly Damage[] {
  // An API server that cannot read the bindings from its etcd forbids everything too.
  const [found] = [...inspections].filter(
    ([, { login, bindings, components }]) =>
      login === FORBIDDEN && bindings.length > 1 && components['etcd']?.works === true,
  );
  if (found === undefined) return [];
  const [through, { bindings }] = found;
  const allow = { code: 'admin-binding', name: expected.name };
  const state = bindings.includes(ADMIN_BINDING) ? 'exists, but does not give these rights' : 'is missing';
  return [
    {
      code: 'object-damaged',
      title: 'the API works, but administrators have lost their rights',
      evidence: [
        `the API server of ${through} answers admin.conf with 403 Forbidden`,
        `ClusterRoleBinding ${ADMIN_BINDING} ${state}`,
      ],
      fix: applyAdvice(
        'unless somebody has taken these rights on purpose. Every copy of admin.conf then works again',
        allow,
      ),
      allow,
      cure: { by: 'admin-binding', through },
      isDown: true,
    },
  ];
}

/** Controllers that run, and of which none works. */
export function missingLeaders({ inspections }: Pick<DamageInput, 'inspections'>): readonly Damage[] {
  const [inspection] = [...inspections.values()].filter(({ staleLeases }) => Object.keys(staleLeases).length > 0);
  if (inspection === undefined) return [];
  const stale = ELECTED.filter((name) => name in inspection.staleLeases);
  const quotes = stale.map((name) => wordsOf(inspection.staleLeases[name] ?? ''));
  const [webhook = ''] = quotes.flatMap((quote) => /webhook "([^"]+)"/.exec(quote)?.[1] ?? []);
  const configuration = inspection.webhooks.get(webhook);
  const because = configuration === undefined ? '' : `, because of the webhook ${webhook}`;
  const text =
    configuration === undefined
      ? `${UNKNOWN_CAUSE}. Read the log in /var/log/pods/kube-system_${stale[0]}-* on a control plane`
      : `repair the service of the webhook ${webhook}. If its software is gone, run kubectl delete ${configuration}`;
  return [
    {
      code: 'no-leader',
      title: `${stale.join(' and ')} ${stale.length === 1 ? 'has' : 'have'} no leader${because}`,
      evidence: stale.flatMap((name, index) => [
        `nobody renews the lease kube-system/${name}`,
        ...quoteLines(name, quotes[index] ?? ''),
      ]),
      fix: { text },
      cure: NO_CURE,
      isDown: true,
    },
  ];
}

/** Whether the object of an event, as `Kind/name`, is this workload or belongs to it. */
const isOf = (object: string, name = ''): boolean => new RegExp(`^\\w+/${name}(-|$)`).test(object);

/** What one pod of an add-on and its controller say. */
function podLines(workload: string | undefined, { inspections }: DamageInput): readonly string[] {
  const name = workload?.split('/')[2];
  return [...inspections.values()].flatMap(({ pods, trouble }) => {
    if (workload === undefined || name === undefined) return [];
    const pod = pods[workload];
    const warning = trouble.warnings.findLast(({ object }) => isOf(object, name));
    const ofPod = pod === undefined ? [] : quoteLines(`the pod ${pod.name}`, wordsOf(pod.error));
    const isToldByEvent = warning !== undefined && (warning.reason === 'FailedCreate' || ofPod.length === 0);
    return isToldByEvent ? [`${warning.object}: ${warning.reason}: ${warning.message}`] : ofPod;
  });
}

/** One damage for each add-on or object whose repair has a cost, and one for all others. */
export function damagedObjects(input: DamageInput, ill: IllNodes): readonly Damage[] {
  const objects = objectDamages(input, ill);
  const costly = new Set(objects.filter((each) => objectCosts(each).length > 0).map(consentNameOf));
  const free = objects.filter((each) => !costly.has(consentNameOf(each)));
  const groups = [...costly].map((name) => objects.filter((each) => consentNameOf(each) === name));
  return [free, ...groups].flatMap((group) => damageOfObjects(group, input));
}

const WITHOUT_KUBE_PROXY = '. If the CNI plugin replaces kube-proxy, set spec.kubeProxy.mode to none instead';

function damageOfObjects(objects: readonly ObjectDamage[], input: DamageInput): readonly Damage[] {
  const [first] = objects;
  if (first === undefined) return [];
  const workloads = [...new Set(objects.flatMap(({ workload }) => workload ?? []))];
  const isMissing = objects.every(({ fields }) => fields.length === 0);
  // The pods behind a service know nothing about it.
  const quoted = workloads.filter((name) =>
    objects.some(({ workload, ref }) => workload === name && ref.kind !== 'Service'),
  );
  const name = consentNameOf(first);
  const isParked = name === 'kube-proxy' && first.fields.some(({ path }) => path.includes('nodeSelector'));
  const effect = isMissing ? 'creates it again' : `restores what was applied${isParked ? WITHOUT_KUBE_PROXY : ''}`;
  return [
    {
      code: 'object-damaged',
      title: objects.length === 1 ? titleOf(first, input) : `${objects.length} objects of the cluster are damaged`,
      evidence: [...objects.flatMap(({ evidence }) => evidence), ...quoted.flatMap((each) => podLines(each, input))],
      ...priced({ cure: { by: 'objects', objects }, effect, costs: objects.flatMap(objectCosts) }, name),
      isDown: objects.some(({ workload, ref }) => workload !== undefined && ref.kind !== 'PodDisruptionBudget'),
      ...layerOf(objects.map(({ workload }) => workload)),
    },
  ];
}

const subjectOf = (workload: string): Subject => (workload.endsWith('/coredns') ? 'dns' : 'add-ons');

/** The DaemonSets provide the network. The Deployments need it, so they explain no failure below them. */
function layerOf(workloads: readonly (string | undefined)[]): Pick<Damage, 'lowest'> {
  if (!workloads.every((name): name is string => name?.includes('/Deployment/') === true)) return {};
  return { lowest: workloads.some((name) => subjectOf(name) === 'dns') ? 'dns' : 'add-ons' };
}

function titleOf({ ref, fields }: ObjectDamage, input: DamageInput): string {
  if (fields.length === 0) return `the ${objectWords(ref)} is missing`;
  const isUnserved = ref.kind === 'Service' && seenClusterOf(input)?.servedServices?.includes(ref.name) === false;
  const state = isUnserved ? 'has no endpoints, because of an edit' : 'has an edit that breaks it';
  return `the ${objectWords(ref)} ${state}`;
}

/** The first add-on whose pods keep ending or cannot be created, if nothing else explains that. */
export function failingAddon(input: DamageInput): readonly Damage[] {
  const { workloads = {}, configMaps = {}, services } = seenClusterOf(input) ?? {};
  const objects = { workloads, configMaps, ...(services !== undefined && { services }) };
  const isIncomplete = (['kube-proxy', 'coredns'] as const).some(
    (addon) =>
      input.workloads.some(({ name }) => name.endsWith(`/${addon}`)) && missingParts(objects, addon).length > 0,
  );
  // The rules `addon-missing` and `addon-down` report what is missing.
  if (isIncomplete || input.workloads.some(({ name }) => workloads[name] === undefined)) return [];
  const found = input.workloads.flatMap(({ name }): readonly Damage[] => {
    if (!isFailing(name, input)) return [];
    const ofCilium = ciliumAgentDamage(name, input);
    if (ofCilium !== undefined) return [ofCilium];
    const state = failureOf(name, input);
    if (state === undefined) return [];
    const { ready = 0, desired = 0 } = workloads[name] ?? {};
    const evidence = [`${name} has ${ready} of ${desired} pods ready`, ...podLines(name, input)];
    const layer = { fails: [subjectOf(name)], ...layerOf([name]) };
    return [{ code: 'addon-down', ...state, evidence, ...layer, cure: { by: 'plan' }, isDown: true }];
  });
  return found.slice(0, 1);
}

/** A pod of a failing add-on that may still get ready by itself, or has done so since the look at the cluster. */
export function startingPod(input: DamageInput): string | undefined {
  const booted = memberNodesOf(input).flatMap(({ name, health }) => (health.isYoung ? name : []));
  const pods = [...input.inspections.values()].flatMap((inspection) => Object.entries(inspection.pods));
  return pods.find(([workload, pod]) => (pod.isReady ? isFailing(workload, input) : isStarting(pod, booted)))?.[1].name;
}

/** After a boot, a pod fails until kube-proxy and the network plugin of its node work. */
export function isStarting({ node, hasEnded, waitsFor }: SeenPod, booted: readonly string[]): boolean {
  if (booted.includes(node)) return !waitsFor.includes('Image');
  return node !== '' && !hasEnded && STARTING.includes(waitsFor);
}

function failureOf(workload: string, input: DamageInput): { title: string; fix: Advice } | undefined {
  const [, , name] = workload.split('/');
  const settled = memberNodesOf(input).flatMap((memberNode) => (memberNode.health.isYoung ? [] : memberNode.name));
  for (const { pods, trouble } of input.inspections.values()) {
    const pod = pods[workload];
    const isRejected = trouble.warnings.some(({ object, reason }) => reason === 'FailedCreate' && isOf(object, name));
    if (isRejected && pod?.isReady !== false)
      return {
        title: `the cluster rejects the pods of ${name}`,
        fix: { text: `change or delete what rejects them, which the evidence shows. Then run kubewright verify` },
      };
    if (pod !== undefined && !pod.isReady && pod.hasEnded && settled.includes(pod.node))
      return crashLoopOf(workload, pod, input);
  }
  return undefined;
}

function crashLoopOf(workload: string, pod: SeenPod, input: DamageInput): { title: string; fix: Advice } {
  const [namespace, kind = '', name] = workload.split('/');
  const [kubectl, object] = [`kubectl -n ${namespace}`, `${kind.toLowerCase()}/${name}`];
  if (isHalfRolledOut(workload, input))
    return {
      title: `the newest revision of ${name} is crash-looping, and the earlier one still runs`,
      fix: {
        text: `compare them with ${kubectl} rollout history ${object} -o yaml. To undo the change, run ${kubectl} rollout undo ${object}`,
      },
    };
  return {
    title: `the pods of ${name} are crash-looping`,
    fix: {
      text: `${UNKNOWN_CAUSE}. Read ${kubectl} logs ${pod.name}. kubewright plan shows whether its settings differ from the cluster file`,
    },
  };
}
