import { joinProbes, joinState } from '../../facts/join-state.ts';
import { BOOTSTRAP_KUBELET_CONF, KUBELET_CONF, MANIFESTS_DIR, manifestPath } from '../../facts/kubernetes-paths.ts';
import { API_SERVER_PORT } from '../../model/cluster.ts';
import { known } from '../../plan/fact.ts';
import type { Content } from '../../plan/plan.ts';
import { CONTROLLER_KUBECONFIG, kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { JOIN_MARK } from '../../shell/remote-paths.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { AWAIT_SIGNATURE } from './await-signature-shell.ts';
import { joinPatchesShell } from './member-patches-shell.ts';
import { repeatJoin } from './repeat-join-shell.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { joinWrites } from '../writes/other-senders.ts';
import { TIMED_KUBEADM, kubeadmLine, unpackMeanwhile, kubeadmRun } from './kubeadm-shell.ts';
import { progressOf, joinedHost, joinedCluster } from './joined-facts.ts';

/** `kubeadm join` with this configuration: the node is a member of the cluster. */
export interface KubeadmJoinAction {
  readonly kind: 'kubeadm-join';
  readonly node: string;
  readonly role: 'control-plane' | 'worker';
  readonly config: Content;
  /** Imported images that the first pods of a worker need. */
  readonly firstImages?: readonly string[];
  /** Replaces kubeadm's. The configuration must then name `MEMBER_PATCHES`. */
  readonly etcdImage?: string;
}

/**
 * Shell that runs next to `kubeadm join` on a control plane. It restarts the kubelet once, when the node's own API
 * server is ready. It ends with the action, which waits for a restart that has begun. The kubelet talks only to that
 * API server, but starts before it, and doubles its pause after each failed request.
 * So it can get its certificate and its pods half a minute late. Containers keep running.
 */
const WAKE_KUBELET = `{
  until [ -e ${manifestPath('etcd')} ] \
&& ${kubectl(timeFlag('--request-timeout', 20), 'get', '--raw', '/readyz')}; do sleep 0.5; done
  trap '' TERM
  systemctl try-restart kubelet.service
} > /dev/null 2>&1 &
waker=$!
trap 'end_detourer; { kill "$waker" && wait "$waker"; } 2> /dev/null || :' EXIT`;

const detourShell = (node: string): string =>
  shellFile('actions/kinds/join-detour.sh', {
    values: {
      JOINING_NODE: node,
      KUBELET_CONF,
      BOOTSTRAP_KUBELET_CONF,
      CONTROLLER_KUBECONFIG,
      ETCD_MANIFEST: manifestPath('etcd'),
      API_SERVER_PORT,
      DETOUR_AFTER_SECONDS: 15,
      WEBHOOK_SECONDS: 180,
    },
    shell: { KUBECTL: kubectl(timeFlag('--request-timeout', 40)) },
  });

function nextToJoin({ node, role, firstImages = [], etcdImage }: KubeadmJoinAction): readonly string[] {
  if (role === 'control-plane')
    return [...(etcdImage === undefined ? [] : [joinPatchesShell(etcdImage)]), detourShell(node), WAKE_KUBELET];
  // kubeadm makes this directory only on control planes. Without it, the kubelet logs an error every second.
  return [
    command('mkdir', '-p', '-m', '700', MANIFESTS_DIR),
    ...(firstImages.length === 0 ? [] : [unpackMeanwhile(firstImages)]),
  ];
}

export const kubeadmJoinKind: Kind<KubeadmJoinAction> = {
  words: ({ node, role }) => `join ${node} as ${role === 'worker' ? 'a worker' : 'a control plane'} with kubeadm join`,
  effects: {
    nodes: ({ node }) => [{ does: 'joins', node }],
    members: ({ role }) => (role === 'control-plane' ? 1 : 0),
    disrupts: ({ role }) => (role === 'control-plane' ? ['membership'] : []),
    writes: ({ node }) => [joinWrites(node)],
    cures: () => ['no-answer'],
  },
  details: ({ config }) => ({
    command: 'kubeadm join --config kubeadm.yaml',
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: config },
  }),
  probes: () => joinProbes,
  progress: ({ node, role }, reading) => progressOf[joinState(node, role, reading)],
  lasts: ({ role }) => (role === 'control-plane' ? { followsProgress: true } : {}),
  script: (action) =>
    kubeadmRun(action.config, {
      mark: JOIN_MARK,
      kubeadm: repeatJoin(kubeadmLine('join CONFIG', TIMED_KUBEADM)),
      meanwhile: [...nextToJoin(action), AWAIT_SIGNATURE],
      after: action.role === 'control-plane' ? ['end_detour'] : [],
    }),
  predict: ({ node, role }, view) => ({
    ...withHost(view, (facts) => joinedHost(facts, role)),
    cluster: view.cluster.state === 'known' ? known(joinedCluster(view.cluster.value, node, role)) : view.cluster,
  }),
};
