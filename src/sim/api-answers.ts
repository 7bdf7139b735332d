import { API_CLIENT_LISTS } from '../facts/api-clients.ts';
import { listReplies, replyWith } from '../facts/api/testing/list-replies.ts';
import type { ApiTopic } from '../facts/question.ts';
import type { ApiCall, ApiReply } from '../shell/api-call.ts';
import { judgingReplies } from './encode-answers.ts';
import { clusterReplies } from './encode-cluster.ts';
import { listsOfPods, replyOfPods } from './encode-pods.ts';
import { levelReplies } from './encode-workloads.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

/** An API server, as it is at one moment. It answers by the path. */
export type Replies = (call: ApiCall) => ApiReply;
type Model<Asked = ApiTopic> = (world: SimWorld, machine: SimMachine, topic: Asked) => Replies;

const KUBE_PROXY = { namespace: 'kube-system', name: 'kube-proxy' };
/** Only kube-proxy may use the API. */
const API_CLIENTS = {
  clusterBindings: [
    { metadata: { name: 'kubeadm:node-proxier' }, subjects: [{ kind: 'ServiceAccount', ...KUBE_PROXY }] },
  ],
  daemonSets: [{ metadata: KUBE_PROXY, spec: { template: { spec: { serviceAccountName: 'kube-proxy' } } } }],
};

const DNS_SERVICE = { metadata: { name: 'coredns' }, spec: { clusterIP: '10.96.0.3' } };

const refusing =
  (why: string): Replies =>
  () => ({ status: 0, failure: 'refused', text: why });

const emptyLists: Model = () => () => replyWith({ items: [] });

const ofCluster: Model = (world, machine) => {
  const seen = world.clusterVia(machine);
  return seen.state === 'known' ? clusterReplies(seen.value) : refusing(seen.why);
};

/** The simulation has several models of a cluster, which share paths. The topic chooses one. */
const MODELS: { readonly [Id in ApiTopic['id']]: Model<ApiTopic & { readonly id: Id }> } = {
  'addon-dry-runs': () => refusing('the simulation has no objects of add-ons'),
  'adoption-survey': (world, machine) => {
    const seen = world.clusterVia(machine);
    if (seen.state !== 'known') return refusing(seen.why);
    return ({ path }) => replyWith({ items: path.includes('/services?') ? [DNS_SERVICE] : [] });
  },
  'api-object': () => refusing('the simulation has no objects of add-ons'),
  'audit-cluster': () => refusing('the simulation has no cluster for an audit'),
  cluster: ofCluster,
  inspection: emptyLists,
  'installed-names': emptyLists,
  'installed-objects': () => refusing('the simulation has no objects of add-ons'),
  lists: (world, _machine, { lists }) => {
    if (lists === API_CLIENT_LISTS) return listReplies(lists, API_CLIENTS);
    const pods = world.cluster?.pods;
    return listReplies(lists, pods === undefined ? world.workloads : listsOfPods(world, pods));
  },
  // No releases, and no kinds. Without kinds, a plan makes no dry run.
  'live-addons': emptyLists,
  overview: ofCluster,
  'pod-security': ({ podSecurity }) => (podSecurity ? levelReplies(podSecurity) : refusing('no namespaces are listed')),
  'rollback-losses': (world, machine) => {
    const objects = world.isServing(machine) ? world.newerObjects : undefined;
    if (objects === undefined) return refusing('the connection to the server was refused');
    return ({ path }) => replyWith({ items: objects[path.replace(/^.*\/|\?.*/g, '')] ?? [] });
  },
  status: ofCluster,
  trouble: emptyLists,
  'write-trials': ({ admission, cluster }) =>
    judgingReplies(admission, (request) => cluster?.pods && replyOfPods(request, cluster.pods)),
};

/** The API server on this machine, for all requests of one question. */
export function repliesTo(topic: ApiTopic, world: SimWorld, machine: SimMachine): Replies {
  if (!Object.hasOwn(MODELS, topic.id)) throw new Error(`the simulation has no API for the question ${topic.id}`);
  return (MODELS[topic.id] as Model)(world, machine, topic);
}
