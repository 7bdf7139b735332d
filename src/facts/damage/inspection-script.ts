import type { ValidatingWebhookConfiguration } from 'kubernetes-types/admissionregistration/v1.d.ts';
import { API_ACCESS, urlOf } from '../../shell/api-requests.ts';
import { criAnswers, LAST_ERROR_SHELL, REFUSAL_SHELL, WORKS_SHELL } from '../../shell/component-shell.ts';
import {
  ADMIN_CONF,
  ETCD_DATA,
  KUBELET_CLIENT_CERTIFICATE,
  KUBERNETES_DIR,
  PKI_DIR,
  STATIC_PODS,
  MANIFESTS_DIR,
  manifestPath,
} from '../kubernetes-paths.ts';
import { etcdctl } from '../../shell/kubectl.ts';
import { command, quote } from '../../shell/quote.ts';
import { APPLIED_COPY, LEDGER, KUBELET_DATA_SHELL } from '../../shell/remote-paths.ts';
import { PIDS_SHELL } from '../../shell/pod-processes.ts';
import { LIST_SNAPSHOTS } from '../../shell/snapshot-shell.ts';
import type { Named } from '../api/api-lists.ts';
import type { ApiQuestion } from '../api/api-questions.ts';
import { rowsRead, type ApiRead } from '../api/api-reads.ts';
import { TROUBLE_READS } from '../diagnosis/trouble-reads.ts';
import { CA_FILES, CA_ROTATION_DIR } from '../ca-rotation.ts';
import { bounded, troubleSections } from '../diagnosis/trouble-script.ts';
import { NODE_SERVICES } from '../node-services.ts';
import { OWN_DIRECTORY, sectionsShell, type ScriptSection, type Section } from '../section-script.ts';
import { SIGNED_BY, SIGNED_KUBECONFIGS } from './kubeadm-files.ts';
import { ELECTED, LEASES_PATH } from './ties.ts';
import { shellFile } from '../../shell/shell-file.ts';

/** What a node is asked besides the state of its own components. */
export interface InspectionRequest {
  readonly isControlPlane: boolean;
  /** `namespace/Kind/name` of add-ons. The API server of this node is asked for the last error of each. */
  readonly workloads: readonly string[];
  /** Whether the leaders of the controller manager and the scheduler renew their leases. */
  readonly leases: boolean;
}

/** A node that has just booted is slow. */
const NODE_SECONDS = 40;
export const INSPECTION_MS = 60_000;

/** Fields of a container. crictl accepts a template only for one container at a time. */
const CONTAINER = ['state', 'exitCode', 'reason', 'startedAt', 'finishedAt', 'logPath']
  .map((field) => `{{.status.${field}}}`)
  .join('|');

/** Field 22 of `stat` is the start of a process, in hundredths of a second since the boot (proc(5)). */
const AGE = `age() {
  for p in $2; do
    awk -v name="$1" 'NR == FNR { up = $1; next }
      { sub(/^.*\\) /, ""); printf "age|%s|%d\\n", name, up - $20 / 100 }' \\
      /proc/uptime "/proc/$p/stat"
  done
}`;

/** An older error of a process that still runs is about something else. */
const QUOTED_MINUTES = 2;

/** Healthy components log these too, or they only repeat that something fails. */
const NOISE =
  'Health check error|node [^ ]+ not found|ContainerStatus from runtime|DeleteContainer|' +
  '(rejected connection|TLS handshake error).*(EOF|reset by peer|HTTP request)';

/** `unit_quote UNIT OPTION` and `pod_quote LOG SINCE`: the error from the time of the failure, or nothing. */
const QUOTES = `telling() { grep -avE '${NOISE}' | kw_last_error; }
unit_quote() { journalctl --no-pager -q -o cat -b "$2" "_SYSTEMD_UNIT=$1" | tail -n 60 | telling; }
pod_quote() { tail -n 200 "$1" | awk -v since="$2" '$1 "" >= since' | cut -d' ' -f4- | telling; }`;

const UNITS = `for unit in ${command(...Object.values(NODE_SERVICES))}; do
  pid=$(systemctl show -p MainPID --value "$unit")
  if [ "$pid" != 0 ]; then age "$unit" "$pid"; else is_ill=yes; echo "refusal|$unit|$(kw_unit_refusal "$unit")"; fi
  [ "$(systemctl show -p NRestarts --value "$unit")" = 0 ] || echo "restarted|$unit"
  since=--lines=60; [ "$pid" = 0 ] || since=--since=-${QUOTED_MINUTES}min
  echo "error|$unit|$(unit_quote "$unit" "$since")"
done
kw_works kubelet && echo 'works|kubelet.service' || is_ill=yes
${criAnswers(3)} && echo 'works|containerd.service' || is_ill=yes`;

/** Data folders of stopped units that are gone. With a broken configuration, containerd names none. */
const FOLDERS = `if ! systemctl -q is-active kubelet.service; then
  ${KUBELET_DATA_SHELL}
  [ -d "$kw_kubelet_data/pods" ] || echo 'gone|kubelet.service'
fi
if ! systemctl -q is-active containerd.service; then
  root=$(containerd config dump | sed -n "s/^root = ['\\"]\\(.*\\)['\\"]$/\\1/p")
  [ -z "$root" ] || [ -d "$root/io.containerd.content.v1.content" ] || echo 'gone|containerd.service'
fi`;

/** These pods need no network plugin. If one has no sandbox, prints containerd's last two errors about that. */
const SANDBOXES = `for name in etcd kube-proxy; do
  [ -z "$(crictl --timeout 3s pods -q --state ready --name "^$name-" || echo unknown)" ] || continue
  journalctl --no-pager -q -o cat -b --since=-3min _SYSTEMD_UNIT=containerd.service |
    grep "RunPodSandbox for .*ame:[^a-z]*$name-.*kube-system.* failed" | tail -n 2 | cut -c 1-2000 | sed 's/^/sandbox|/'
done`;

const PODS = `for name in ${command(...STATIC_PODS)}; do
  age "$name" "$(kw_pids "$name")"
  if kw_works "$name"; then echo "works|$name"; continue; fi
  is_ill=yes
  ! changed=$(stat -c %Z "${MANIFESTS_DIR}/$name.yaml") || echo "manifest|$name|$changed"
  for id in $(crictl --timeout 3s ps -a -q --name "^$name\\$" | head -n 2); do
    line=$(${command('crictl', 'inspect', '-o', 'go-template', '--template', CONTAINER)} "$id") || continue
    since=; case $line in CONTAINER_RUNNING*) since=$(date -d '-${QUOTED_MINUTES} min' +%FT%T) ;; esac
    printf 'container|%s|%s|%s\\n' "$name" "\${line%|*}" "$(pod_quote "\${line##*|}" "$since")"
  done
done`;

const JUDGE_KEYS = shellFile('facts/damage/judge-keys.sh', { values: { PKI_DIR } });

const pairOf = (name: string, ca = ''): string =>
  command('pair', `${PKI_DIR}/${name}.crt`, `${PKI_DIR}/${name}.key`, ca && `${PKI_DIR}/${ca}.crt`);

const PAIRS = [
  ...CA_FILES.map((name) => pairOf(name)),
  ...Object.entries(SIGNED_BY).map(([name, ca]) => pairOf(name, ca)),
];

/** While the CAs are replaced, files of two CAs lie next to each other. */
const KEYS = `if [ ! -e ${CA_ROTATION_DIR} ] && command -v openssl > /dev/null; then
${JUDGE_KEYS}
${command('pair', KUBELET_CLIENT_CERTIFICATE, KUBELET_CLIENT_CERTIFICATE, `${PKI_DIR}/ca.crt`)}
${PAIRS.join('\n')}
${['kubelet', ...SIGNED_KUBECONFIGS].map((name) => `kubeconfig ${KUBERNETES_DIR}/${name}.conf`).join('\n')}
[ ! -s ${PKI_DIR}/sa.key ] || openssl pkey -noout -in ${PKI_DIR}/sa.key || echo 'flaw|${PKI_DIR}/sa.key|unreadable'
fi`;

/**
 * The ledger has each content that a path ever had, in no useful order.
 * The first look has judged /etc/hosts and the programs.
 */
const OWN_FILES = `awk -F'"' '$8 == "file" && $12 != "" { sums[$4] = sums[$4] " " $12 } $8 == "removed" { gone[$4] = 1 }
  END { for (path in sums) if (!(path in gone) && path !~ /[ \\\\]/) print path sums[path] }' ${LEDGER} |
while read -r path sums; do
  if [ "$path" = /etc/hosts ]; then :
  elif [ ! -e "$path" ]; then echo "own|$path|missing"
  else sum=$(sha256sum < "$path"); case $sums in *"\${sum%% *}"*) ;; *) echo "own|$path|changed" ;; esac
  fi
done`;

/** Keys take many processes, so they are checked only if a component fails. */
function nodeSection({ isControlPlane }: InspectionRequest): ScriptSection {
  const ofIll = `if [ -n "$is_ill" ]; then\n${KEYS}\nfi`;
  const checks = [UNITS, FOLDERS, SANDBOXES, ...(isControlPlane ? [PODS] : []), ofIll, OWN_FILES];
  const shell = [
    PIDS_SHELL,
    WORKS_SHELL,
    LAST_ERROR_SHELL,
    REFUSAL_SHELL,
    AGE,
    QUOTES,
    'is_ill=',
    ...checks,
    'echo "now|$(date +%s)"',
  ];
  return bounded({ name: 'node', shell: shell.join('\n') }, NODE_SECONDS);
}

/** They need neither an API server nor a quorum. */
const BINDINGS = etcdctl('get', '--consistency=s', '--prefix', '--keys-only', '/registry/clusterrolebindings/');

const PLACES = [KUBERNETES_DIR, ...'/root /tmp /home /var/tmp /var/backups /opt /srv /mnt /etc /'.split(' ')];

/** People stop a static pod by moving its manifest. kubeadm keeps copies of its own in `tmp`. */
const MOVED = `for name in ${command(...STATIC_PODS)}; do
  [ ! -e "${MANIFESTS_DIR}/$name.yaml" ] || continue
  for place in ${command(...PLACES)}; do
    copy=$(find "$place" -xdev -maxdepth 3 -path ${KUBERNETES_DIR}/tmp -prune -o -type f -size -64k \\
      '(' -name '*.y*ml*' -o -name "*\${name#kube-}*" ')' -exec grep -lE "^ +component: $name$" {} + | head -n 1)
    [ -z "$copy" ] || { printf '%s|%s\\n' "$name" "$copy"; break; }
  done
done`;

const WRITTEN = `stat -c %Y ${manifestPath('etcd')} && stat -c %Y ${ETCD_DATA}/member/wal/*.wal | sort -n | tail -n 1`;

const OF_CONTROL_PLANES: readonly ScriptSection[] = [
  {
    name: 'login',
    shell: `[ ! -f ${ADMIN_CONF} ] || api -o /dev/null -w '%{http_code}' ${urlOf('/api/v1/namespaces/kube-system')}`,
  },
  bounded({ name: 'bindings', shell: `${BINDINGS} | sed -n 's,.*/,,; /^kubeadm:/p; /^cluster-admin$/p'` }),
  bounded({ name: 'moved', shell: MOVED }, NODE_SECONDS),
  bounded({ name: 'edited', shell: `find ${MANIFESTS_DIR} -type f -newer ${APPLIED_COPY}` }),
  bounded({ name: 'written', shell: WRITTEN }),
  bounded({ name: 'born', shell: `stat -c %W ${ETCD_DATA}/member` }),
  bounded({ name: 'log', shell: `ls ${ETCD_DATA}/member/wal/*.wal > /dev/null || echo none` }),
  bounded({ name: 'snapshots', shell: `{ ${LIST_SNAPSHOTS}; } | sort -k 3n | tail -n 50` }),
];

/** A leader renews its lease every two seconds. */
const RENEWALS = ELECTED.map((name): ScriptSection => ({
  name: `lease.${name}`,
  shell: `${LAST_ERROR_SHELL}
renewal() { api -f ${urlOf(`${LEASES_PATH}/${name}`)} | grep -o '"renewTime":"[^"]*"'; }
before=$(renewal) && sleep 3 && [ "$(renewal)" = "$before" ] || exit 0
echo "stale|$(kw_pod_error "$(ls -t /var/log/pods/kube-system_${name}-*/${name}/*.log | head -n 1)")"`,
}));

export const WEBHOOK_KINDS = ['validatingwebhookconfiguration', 'mutatingwebhookconfiguration'] as const;

const WEBHOOKS = WEBHOOK_KINDS.map((kind) =>
  rowsRead(
    kind,
    { path: `/apis/admissionregistration.k8s.io/v1/${kind}s` },
    ({ metadata, webhooks = [] }: Named<ValidatingWebhookConfiguration>) => [
      metadata.name,
      webhooks.map(({ name }) => name).join(' '),
    ],
  ),
);

/** What the workstation reads from the node's API server during `inspectionScript`. */
export const inspectionReads = ({ workloads, leases }: InspectionRequest): readonly ApiRead[] => [
  ...(workloads.length > 0 ? TROUBLE_READS : []),
  ...(leases ? WEBHOOKS : []),
];

const POD_COLUMNS = [
  '.status.conditions[type=Ready].status',
  '.metadata.name',
  '.spec.nodeName',
  '.status.containerStatuses.0.state.waiting.reason',
  '.status.containerStatuses.0.lastState.terminated.reason',
  '.status.conditions[type=Ready].lastTransitionTime',
  // The first of these is at work: an init container that has not finished, or else the main one.
  '.status.initContainerStatuses[ready=].name+.spec.containers.0.name',
];

const namespaceOf = (workload: string): string => workload.split('/')[0] ?? '';

/** Prints a pod of the workload, and then its last error. First comes one without a node, then one that is not ready. */
function workloadSection(workload: string, index: number): ScriptSection {
  const [namespace = '', kind, name = ''] = workload.split('/');
  // The pods of `cilium-envoy` are not those of `cilium`.
  const suffix = kind === 'DaemonSet' ? '[a-z0-9]*' : '[a-z0-9-]*';
  return {
    name: `workload.${index}`,
    shell: `${LAST_ERROR_SHELL}
line=$(grep ${quote(`^[A-Za-z]*|${name}-${suffix}|`)} "$d/pods.${namespace}" | sort -t '|' -k 1,1 | head -n 1)
[ -n "$line" ] || exit 0
printf '%s\\n' "$line"; pod=\${line#*|}; containers=\${line##*|}
log="${urlOf(`/api/v1/namespaces/${namespace}/pods`)}/\${pod%%|*}/log?sinceSeconds=360&tailLines=200&limitBytes=200000"
log="$log&container=\${containers%% *}"
{ api -f "$log" || api -f "$log&previous=true"; } | kw_last_error`,
  };
}

/** The logs are asked after the lists have answered. */
export function addonPodSections(workloads: readonly string[]): Readonly<Record<'lists' | 'logs', readonly Section[]>> {
  const lists = [...new Set(workloads.map(namespaceOf))].map((namespace): ApiQuestion => ({
    name: `pods.${namespace}`,
    paths: [`/api/v1/namespaces/${namespace}/pods`],
    form: POD_COLUMNS,
  }));
  return { lists, logs: workloads.map(workloadSection) };
}

/** The script that asks a node why it fails. It changes nothing. `parseInspection` reads its answer. */
export function inspectionScript(wish: InspectionRequest): string {
  const { isControlPlane, workloads, leases } = wish;
  const { lists, logs } = addonPodSections(workloads);
  const first: readonly Section[] = [
    nodeSection(wish),
    ...troubleSections({ asksApi: workloads.length > 0 }),
    ...(isControlPlane ? OF_CONTROL_PLANES : []),
    ...(leases ? RENEWALS : []),
    ...lists,
  ];
  return [OWN_DIRECTORY, API_ACCESS, sectionsShell(first, logs)].join('\n');
}
