import { fileKey, unitKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import type { View } from '../../facts/snapshot.ts';
import type { Content } from '../../plan/plan.ts';
import { ETCD_UNIT } from '../../shell/adoption-paths.ts';
import { etcdctl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import type { Kind } from '../kind.ts';
import { inputWords, inputsOf } from '../kind.ts';
import { withFile, withHost } from '../predict.ts';
import { healthShell } from './component-health.ts';
import type { ComponentHealth } from './component-health.ts';
import { FREE_ETCD_SHELL } from './etcd-start-shell.ts';
import { CLEAN_ENVIRONMENT } from './kubeadm.ts';

// The unit and the static pod run the same member, with the same data and ports. A condition of the unit lets it start only without the manifest. So that
// one file decides, and exactly one of the two starts after a power cut.

/** The etcd member of this node runs as a static pod, under the name of the node. If it does not work there, the action starts its unit again. */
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

const MANIFEST = manifestPath('etcd');
const DEADLINE_SECONDS = 180;
const probes = [
  { probe: 'file', path: MANIFEST, text: false },
  { probe: 'unit', unit: ETCD_UNIT },
] as const;

/** `answers`: the member has a quorum and is up to date, because it serves a linearizable read. `own_id` prints its ID. */
const MEMBER_SHELL = `answers() { ${etcdctl('get', 'kubewright')} > /dev/null 2>&1; }
own_id() { ${etcdctl('endpoint', 'status', '-w', 'json')} 2> /dev/null | sed -n 's/.*"member_id":\\([0-9]*\\).*/\\1/p'; }`;

/** The kubelet must have ended the pod, or two processes would compete for the data. The unit reports its start only when it has a quorum. */
const TO_UNIT = `to_unit() {
  rm -f ${MANIFEST}; sync "$(dirname ${MANIFEST})"
  has_ended() { ! kw_pids etcd | grep -q . && [ -z "$(crictl pods -q --state Ready --namespace '^kube-system$' --label component=etcd 2> /dev/null)" ]; }
  systemctl is-active -q ${ETCD_UNIT} || kw_until ${DEADLINE_SECONDS} 'the pod of etcd to end' has_ended
  systemctl start --no-block ${ETCD_UNIT}
  kw_until ${DEADLINE_SECONDS} '${ETCD_UNIT} to answer' answers || { journalctl -u ${ETCD_UNIT} --no-pager -n 5 2>&1 | cut -c 1-400; exit 1; }
}`;

const awaitServer = (health: ComponentHealth): string => `is_ready() { ${healthShell(health)}; }; kw_until ${DEADLINE_SECONDS} 'the API server to be ready' is_ready`;

function toPodShell({ node, image, config, health }: EtcdPodAction): string {
  return `${MEMBER_SHELL}
${TO_UNIT}
${FREE_ETCD_SHELL}
(umask 077; cat ${inputWords(config)} > "$KW_IN/kubeadm.yaml"; mkdir -p "$KW_IN/dry")
${CLEAN_ENVIRONMENT} KUBEADM_INIT_DRYRUN_DIR="$KW_IN/dry" kubeadm init phase etcd local --dry-run --config "$KW_IN/kubeadm.yaml" > /dev/null
KW_IMAGE=${quote(image)} awk '$1 == "image:" { print substr($0, 1, index($0, "image:") + 6) ENVIRON["KW_IMAGE"]; next } { print }' "$(find "$KW_IN/dry" -name etcd.yaml)" > "$KW_IN/new"
crictl inspecti -q ${quote(image)} > /dev/null
systemctl daemon-reload
id=$(own_id); [ -n "$id" ] || { echo 'the etcd member does not answer, so kubewright leaves it as it is'; exit 1; }
is_renamed() {
  kw_free_etcd
  answers && [ "$(own_id)" = "$id" ] && ${etcdctl('member', 'list')} | awk -F', ' '{ print $3 }' | grep -qxF ${quote(node)}
}
beside=$(dirname ${MANIFEST})/.etcd.yaml.kubewright-new
(umask 077; cat "$KW_IN/new" > "$beside"); kw_label "$beside"; sync "$beside"; rm -f "$KW_IN/new"
systemctl stop ${ETCD_UNIT}
if ! mv -fT "$beside" ${MANIFEST} || ! kw_until ${DEADLINE_SECONDS} 'the pod of etcd to answer as the same member' is_renamed; then
  echo 'etcd does not work as a static pod. kubewright starts ${ETCD_UNIT} again. The messages of the pod:'
  for c in $(crictl ps -a -q -l --name '^etcd$'); do crictl logs --tail 3 "$c" 2>&1 | cut -c 1-400; done
  to_unit
  exit 1
fi
${awaitServer(health)}`;
}

const withUnit = (view: View, active: string): View =>
  withHost(view, ({ units }) => ({ units: { ...units, [ETCD_UNIT]: { load: 'loaded', enabled: 'enabled', mainPid: 0, ...units[ETCD_UNIT], active } } }));

export const etcdPodKind: Kind<EtcdPodAction> = {
  words: ({ node }) => `stop ${ETCD_UNIT}, and run its member as a static pod with the name ${node}`,
  details: ({ image, config }) => ({
    command: `kubeadm init phase etcd local --config kubeadm.yaml   # with ${image}`,
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: config },
    restarts: 'etcd',
  }),
  disrupts: () => ['etcd'],
  probes: () => probes,
  progress: (_action, reading) => {
    const fact = reading.read(fileKey(MANIFEST));
    if (fact.state !== 'known') return 'unknown';
    return fact.value.type === 'absent' ? 'absent' : 'done';
  },
  lasts: () => ({ mostSeconds: 3 * DEADLINE_SECONDS }),
  script: (action) => ({ shell: toPodShell(action), inputs: inputsOf(action.config) }),
  predict: (_action, view) => withUnit(withFile(view, MANIFEST, { type: 'later', after: 'kubeadm' }), 'inactive'),
};

export const etcdUnitKind: Kind<EtcdUnitAction> = {
  words: () => `remove the static pod of etcd, and start ${ETCD_UNIT} with the same data`,
  details: () => ({ command: `rm ${MANIFEST}\nsystemctl start ${ETCD_UNIT}`, restarts: 'etcd' }),
  disrupts: () => ['etcd'],
  probes: () => probes,
  progress: (_action, reading) => {
    const [manifest, unit] = [reading.read(fileKey(MANIFEST)), reading.read(unitKey(ETCD_UNIT))];
    if (manifest.state !== 'known' || unit.state !== 'known') return 'unknown';
    return manifest.value.type === 'absent' && unit.value.active === 'active' ? 'done' : 'absent';
  },
  lasts: () => ({ mostSeconds: 3 * DEADLINE_SECONDS }),
  script: ({ health }) => ({ shell: [MEMBER_SHELL, TO_UNIT, `systemctl cat ${ETCD_UNIT} > /dev/null`, 'to_unit', awaitServer(health)].join('\n'), inputs: [] }),
  predict: (_action, view) => withUnit(withFile(view, MANIFEST, { type: 'absent' }), 'active'),
};
