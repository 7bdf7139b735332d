import { OWN_API_SERVER, etcdctl, kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { limitWord, timeFlag } from '../../shell/time-limit.ts';
import {
  ADMIN_CONF,
  CONTROL_PLANE_COMPONENTS,
  KUBELET_CONFIG,
  KUBELET_FLAGS,
  KUBERNETES_DIR,
  manifestPath,
} from '../kubernetes-paths.ts';
import { sectionsOf } from '../observe/sections.ts';
import { sectionAnswer, sectionScript } from '../section-script.ts';

const SECTION_SECONDS = 20;
const SECTION_BYTES = 512 * 1024;
const LOG_LINES = 2000;
const ADDON_LOG_LINES = 200;

/** One file of a bug report. Its name comes from here, never from a node. */
interface Evidence {
  readonly file: string;
  readonly shell: string;
}

/** Prints each command line before its output. */
const transcript = (...lines: readonly string[]): string =>
  lines.map((line) => `${command('printf', '\\n$ %s\\n', line)}; ${line}`).join('\n');
const unitLog = (unit: string): string =>
  command('journalctl', '--no-pager', '-q', '-o', 'short-iso', '-n', String(LOG_LINES), '-u', unit);
const ifThere = (path: string): string => `[ ! -f ${path} ] || cat ${path}`;

/**
 * Reads the kubelet's files, which needs neither the API nor the runtime.
 * A container that has restarted has its last words in the file before the newest.
 */
const podLogs = (pods: readonly string[], lines: number): string =>
  `for container in ${pods.map((pod) => `/var/log/pods/${pod}/*`).join(' ')}; do
  ls -tr "$container"/*.log 2>/dev/null | tail -n 2 | while read -r log; do \
printf '==> %s\\n' "$log"; tail -n ${lines} "$log"; done
done`;

/** Only pods of the cluster itself. Logs of applications may contain anything. */
const ADDON_PODS = [
  'kube-system_coredns-*',
  'kube-system_kube-proxy-*',
  'kube-system_kube-router-*',
  'kube-system_metrics-server-*',
  'kube-flannel_*',
];

const OF_EVERY_NODE: readonly Evidence[] = [
  {
    file: 'system.txt',
    shell: transcript(
      'date -u',
      'uname -a',
      'cat /etc/os-release',
      'uptime',
      'free -m',
      'df -Phl -x tmpfs -x overlay',
      'df -Pil -x tmpfs -x overlay',
    ),
  },
  {
    file: 'network.txt',
    shell: transcript('ip -brief address', 'ip route', 'ip -6 route', 'ss -ltnup', 'cat /etc/resolv.conf'),
  },
  {
    file: 'units.txt',
    shell: transcript(
      `systemctl list-units --no-pager --all kubelet.service containerd.service 'kubewright-*'`,
      'systemctl list-units --no-pager --failed',
    ),
  },
  { file: 'containers.txt', shell: transcript('crictl --timeout 5s pods', 'crictl --timeout 5s ps -a') },
  { file: 'files.txt', shell: transcript(`ls -lR ${KUBERNETES_DIR} /etc/kubewright /etc/cni/net.d`) },
  { file: 'kubelet/config.yaml', shell: ifThere(KUBELET_CONFIG) },
  { file: 'kubelet/kubeadm-flags.env', shell: ifThere(KUBELET_FLAGS) },
  { file: 'logs/kubelet.log', shell: unitLog('kubelet.service') },
  { file: 'logs/containerd.log', shell: unitLog('containerd.service') },
  { file: 'logs/api-proxy.log', shell: unitLog('kubewright-api-proxy.service') },
  { file: 'logs/kernel.log', shell: 'journalctl --no-pager -q -o short-iso -k -p warning -n 200' },
  { file: 'logs/addons.log', shell: podLogs(ADDON_PODS, ADDON_LOG_LINES) },
];

/** Tables only. Whole objects would contain the environment of pods. */
const ask = (...words: readonly string[]): string =>
  `[ -f ${ADMIN_CONF} ] || exit 0\n${OWN_API_SERVER}\n${kubectl(timeFlag('--request-timeout', 8), ...words)}`;

/** Each has the unit `kubewright-NAME.service`. A pattern would also match the units in which steps run. */
const OWN_SERVICES = [
  'virtual-address',
  'etcd-snapshots',
  'snapshot-uploads',
  'kubelet-approver',
  'certificate-renewal',
];

const OF_CONTROL_PLANES: readonly Evidence[] = [
  ...OWN_SERVICES.map((name) => ({ file: `logs/${name}.log`, shell: unitLog(`kubewright-${name}.service`) })),
  ...CONTROL_PLANE_COMPONENTS.flatMap((name) => [
    { file: `manifests/${name}.yaml`, shell: ifThere(manifestPath(name)) },
    { file: `logs/${name}.log`, shell: podLogs([`kube-system_${name}-*`], LOG_LINES / 2) },
  ]),
  {
    file: 'etcd.txt',
    shell:
      `[ -f ${manifestPath('etcd')} ] || exit 0\n${etcdctl('-w', 'table', 'endpoint', 'status')}\n` +
      etcdctl('-w', 'table', 'member', 'list'),
  },
  { file: 'api/readyz.txt', shell: ask('get', '--raw', '/readyz?verbose') },
  { file: 'api/nodes.txt', shell: ask('get', 'nodes', '-o', 'wide') },
  { file: 'api/system-pods.txt', shell: ask('get', 'pods', '-n', 'kube-system', '-o', 'wide') },
  { file: 'api/warnings.txt', shell: ask('get', 'events', '-A', '--field-selector', 'type=Warning') },
];

const evidenceOf = (isControlPlane: boolean): readonly Evidence[] =>
  isControlPlane ? [...OF_EVERY_NODE, ...OF_CONTROL_PLANES] : OF_EVERY_NODE;
const sectionOf = ({ file }: Evidence): string => file.replaceAll(/\W/g, '_');

/**
 * A script that reads logs and settings for a bug report. It changes nothing, and reads no key, no kubeconfig and no
 * file with a login. Errors of programs are part of their output.
 */
export function evidenceScript(isControlPlane: boolean): string {
  const bounded = ({ shell }: Evidence): string =>
    `${command('timeout', '-k', '1', limitWord(SECTION_SECONDS), 'sh', '-c', shell)} 2>&1 | tail -c ${SECTION_BYTES}`;
  return sectionScript(
    evidenceOf(isControlPlane).map((evidence) => ({ name: sectionOf(evidence), shell: bounded(evidence) })),
  );
}

/**
 * The texts in the answer, by the name of their file, without empty ones.
 * Throws `remote-failed` if the answer has another format.
 */
export function parseEvidence(
  answer: string,
  isControlPlane: boolean,
): readonly (readonly [file: string, text: string])[] {
  const sections = sectionsOf(answer);
  return evidenceOf(isControlPlane).flatMap((evidence) => {
    const text = wholeLines(sectionAnswer(sections, sectionOf(evidence))?.output ?? '');
    return text.trim() === '' ? [] : [[evidence.file, text] as const];
  });
}

/** The rest of a line that was cut may be the end of a secret, which no pattern would recognise. */
function wholeLines(text: string): string {
  return Buffer.byteLength(text) < SECTION_BYTES ? text : text.slice(-SECTION_BYTES).replace(/^[^\n]*\n?/, '');
}
