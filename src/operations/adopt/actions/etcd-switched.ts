import { doneUnless, inputsOf, type Kind } from '../../../actions/kind.ts';
import { healthShell, type ComponentHealth } from '../../../actions/kinds/component-running.ts';
import { FREE_ETCD_SHELL } from '../../../actions/kinds/etcd-start-shell.ts';
import { withFile, withHost } from '../../../actions/predict.ts';
import { fileKey, unitKey } from '../../../facts/keys.ts';
import type { View } from '../../../facts/snapshot.ts';
import type { Content } from '../../../plan/plan.ts';
import { ETCD_UNIT } from '../../../shell/adoption-paths.ts';
import { etcdctl } from '../../../shell/kubectl.ts';
import { ETCD_DRAFT, ETCD_MANIFEST, ETCD_POD_SHELL, etcdManifestShell } from './etcd-pod-shell.ts';
import { shellFile } from '../../../shell/shell-file.ts';

// The unit and the static pod run the same member, with the same data and ports. A condition of the unit lets it start
// only without the manifest. So that one file decides, and exactly one of the two starts after a power cut.

/**
 * The etcd member of this node runs as a static pod, under the name of the node.
 * If it does not work there, the action starts its unit again.
 */
export interface EtcdPodAction {
  readonly kind: 'etcd-pod';
  readonly node: string;
  /** It has the version of the running member, or a later patch. */
  readonly image: string;
  readonly config: Content;
  /** Of the API server on the same node. */
  readonly health: ComponentHealth;
}

/** The etcd member of this node runs as a unit again. */
export interface EtcdUnitAction {
  readonly kind: 'etcd-unit';
  readonly health: ComponentHealth;
}

const DEADLINE_SECONDS = 180;
const probes = [
  { probe: 'file', path: ETCD_MANIFEST, text: false },
  { probe: 'unit', unit: ETCD_UNIT },
] as const;

/**
 * The kubelet must have ended the pod, or two processes would compete for the data.
 * The unit reports its start only when it has a quorum.
 */
const TO_UNIT = `to_unit() {
  rm -f ${ETCD_MANIFEST}; sync "$(dirname ${ETCD_MANIFEST})"
  systemctl is-active -q ${ETCD_UNIT} || kw_until ${DEADLINE_SECONDS} 'the pod of etcd to end' has_ended
  systemctl start --no-block ${ETCD_UNIT}
  kw_until ${DEADLINE_SECONDS} '${ETCD_UNIT} to answer' answers \
|| { journalctl -u ${ETCD_UNIT} --no-pager -n 5 2>&1 | cut -c 1-400; exit 1; }
}`;

const awaitServer = (health: ComponentHealth): string =>
  `is_ready() { ${healthShell(health)}; }; kw_until ${DEADLINE_SECONDS} 'the API server to be ready' is_ready`;

function toPodShell({ node, image, config, health }: EtcdPodAction): string {
  return shellFile('operations/adopt/actions/etcd-pod.sh', {
    values: { NODE: node, ETCD_UNIT, ETCD_DRAFT, ETCD_MANIFEST, DEADLINE_SECONDS },
    shell: {
      ETCD_POD_SHELL,
      TO_UNIT,
      FREE_ETCD_SHELL,
      WRITE_MANIFEST: etcdManifestShell(config, image),
      LIST_MEMBERS: etcdctl('member', 'list'),
      AWAIT_SERVER: awaitServer(health),
    },
  });
}

const withUnit = (view: View, active: string): View =>
  withHost(view, ({ units }) => ({
    units: { ...units, [ETCD_UNIT]: { load: 'loaded', enabled: 'enabled', mainPid: 0, ...units[ETCD_UNIT], active } },
  }));

export const etcdPodKind: Kind<EtcdPodAction> = {
  words: ({ node }) => `stop ${ETCD_UNIT}, and run its member as a static pod with the name ${node}`,
  effects: {
    overwrites: () => [{ path: ETCD_MANIFEST }],
    disrupts: () => ['etcd'],
  },
  details: ({ image, config }) => ({
    command: `kubeadm init phase etcd local --config kubeadm.yaml   # with ${image}`,
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: config },
    restarts: 'etcd',
  }),
  probes: () => probes,
  progress: (_action, reading) => doneUnless(reading.read(fileKey(ETCD_MANIFEST)), (value) => value.type === 'absent'),
  lasts: () => ({ mostSeconds: 3 * DEADLINE_SECONDS }),
  script: (action) => ({ shell: toPodShell(action), inputs: inputsOf(action.config) }),
  predict: (_action, view) => withUnit(withFile(view, ETCD_MANIFEST, { type: 'later', after: 'kubeadm' }), 'inactive'),
};

export const etcdUnitKind: Kind<EtcdUnitAction> = {
  words: () => `remove the static pod of etcd, and start ${ETCD_UNIT} with the same data`,
  effects: { disrupts: () => ['etcd'] },
  details: () => ({ command: `rm ${ETCD_MANIFEST}\nsystemctl start ${ETCD_UNIT}`, restarts: 'etcd' }),
  probes: () => probes,
  progress: (_action, reading) => {
    const [manifest, unit] = [reading.read(fileKey(ETCD_MANIFEST)), reading.read(unitKey(ETCD_UNIT))];
    if (manifest.state !== 'known' || unit.state !== 'known') return 'unknown';
    return manifest.value.type === 'absent' && unit.value.active === 'active' ? 'done' : 'absent';
  },
  lasts: () => ({ mostSeconds: 3 * DEADLINE_SECONDS }),
  script: ({ health }) => ({
    shell: [ETCD_POD_SHELL, TO_UNIT, `systemctl cat ${ETCD_UNIT} > /dev/null`, 'to_unit', awaitServer(health)].join(
      '\n',
    ),
  }),
  predict: (_action, view) => withUnit(withFile(view, ETCD_MANIFEST, { type: 'absent' }), 'active'),
};
