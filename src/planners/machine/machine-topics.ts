import type { Action, ActionKind } from '../../actions/action.ts';
import { sharedByKey } from '../../util/shared-by-key.ts';

const RUNTIME = 'the container runtime';
const KERNEL = 'kernel settings';
const FILES = 'os.files';
const KUBELET = "the kubelet's service";
const OTHER = "kubewright's files and services";

/** By the path of a file, or the name of a unit. The first match counts. */
const TOPICS: readonly (readonly [RegExp, string])[] = [
  [/\/files\.list$/, FILES],
  [/\/certs\.d\/|\/registr/, 'registries'],
  [/containerd|\/runc$|^\/opt\/cni\//, RUNTIME],
  [/^\/etc\/(sysctl|modules-load)\.d\//, KERNEL],
  [/^\/usr\/local\/bin\//, 'programs'],
  [/kubelet\.service/, KUBELET],
  [/\/patches\//, "the node's settings for kubeadm"],
  [/snapshot|upload/, 'snapshots of etcd'],
  [/renew-certificates|certificate-renewal/, 'the timer for certificates'],
  [/hosts/, "the endpoint's name"],
];

const OF_KINDS: Readonly<Partial<Record<ActionKind, string>>> = {
  module: KERNEL,
  sysctl: KERNEL,
  'sysctl-restored': KERNEL,
  'runtime-restarted': RUNTIME,
  packages: 'packages',
  selinux: 'SELinux',
  'swap-off': 'swap',
};

const topicOfName = sharedByKey((name) => TOPICS.find(([pattern]) => pattern.test(name))?.[1] ?? OTHER);

/** The part of a machine that an action of its preparation changes. */
function topicOf(action: Action): string {
  const unit = action.kind === 'unit' || action.kind === 'unit-absent' ? action.unit : '';
  const name = 'path' in action ? action.path : unit;
  return OF_KINDS[action.kind] ?? topicOfName(name);
}

/** Whether the action can keep new pods from starting. */
export const concernsPods = (action: Action): boolean => [RUNTIME, KERNEL, FILES].includes(topicOf(action));

export const concernsKubelet = (action: Action): boolean => topicOf(action) === KUBELET;

/** The title of the step that changes the machine of a member. */
export function updateTitle(goals: readonly Action[]): string {
  const topics = goals.map(topicOf);
  // The user's files, with any paths, stand between two changes of their list.
  const own = topics.filter((_topic, index) => index <= topics.indexOf(FILES) || index > topics.lastIndexOf(FILES));
  return `update ${[...new Set(own)].join(', ')}`;
}
