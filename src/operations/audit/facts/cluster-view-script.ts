import { command, quote } from '../../../shell/quote.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import { tokenSection } from '../../../facts/probes/bootstrap-tokens.ts';
import { NODES_PATH, overviewSections } from '../../../facts/probes/cluster-overview.ts';
import { etcdMemberSections } from '../../../facts/probes/etcd-members.ts';
import { podSection } from '../../../facts/probes/workloads.ts';
import { OWN_DIRECTORY, sectionsShell, type ScriptSection } from '../../../facts/section-script.ts';
import { servingRequestsShell } from '../../../facts/serving-requests.ts';
import { admissionSections, backendsSection } from './admission.ts';
import { ASK_SERVERS } from './ask-servers.ts';
import type { ClusterAccess, EtcdAccess } from './cluster-access.ts';
import { KUBECTL_CACHE } from '../../../shell/kubectl.ts';

/** ConfigMaps that all nodes share. Some network plugins keep addresses of etcd in theirs. */
const CONFIG_MAPS = [
  'kubeadm-config',
  'kubelet-config',
  'kube-proxy',
  'coredns',
  'calico-config',
  'cilium-config',
  'kube-router-netpol',
  'kubewright',
];

/** kubeadm writes this name into every API server's certificate. */
const SERVER_NAME = 'kubernetes';

const get = (...words: readonly string[]): string => `kc ${command('get', ...words)}`;
const raw = (path: string): string => get('--raw', path);

/** Tries the servers that shared objects name. The inspection of machines tries only those in their kubeconfigs. */
const SHARED_SERVERS = [
  'cat "$d/system" "$d/public"',
  String.raw`sed 's/\\n/\n/g'`,
  String.raw`sed -nE 's#^[- ]*server: *[\\"]*(https?://[^ "\\]+).*#\1#p; ` +
    String.raw`s#^controlPlaneEndpoint: *[\\"]*([^ "\\/]+:[0-9]+).*#https://\1#p'`,
  ASK_SERVERS,
].join(' | ');

const SECTIONS: readonly ScriptSection[] = [
  // The test of the kubeconfigs has already read the nodes.
  ...overviewSections((path) => (path === NODES_PATH ? 'cat "$d/tried"' : raw(path))),
  { name: 'system', shell: get('-n', 'kube-system', 'configmaps', ...CONFIG_MAPS, '--ignore-not-found', '-o', 'json') },
  { name: 'public', shell: get('-n', 'kube-public', 'configmaps', 'cluster-info', '--ignore-not-found', '-o', 'json') },
  // For services with a selector, the controller labels the slices that it maintains.
  {
    name: 'manual',
    shell: raw(
      '/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices?labelSelector=' +
        'endpointslice.kubernetes.io%2Fmanaged-by%21%3Dendpointslice-controller.k8s.io',
    ),
  },
  { name: 'deployments', shell: raw('/apis/apps/v1/namespaces/kube-system/deployments') },
  { name: 'daemonsets', shell: raw('/apis/apps/v1/namespaces/kube-system/daemonsets') },
  podSection(get, ['.metadata.name', '.status.hostIP']),
  tokenSection(get, ['.data.expiration']),
  { name: 'requests', shell: servingRequestsShell(get) },
  ...admissionSections(get),
];

/** Chooses the first kubeconfig that the API server accepts. `kc` uses it. */
function chooser({ server, kubeconfigs }: ClusterAccess): string {
  const options = command(
    '--server',
    server,
    '--tls-server-name',
    SERVER_NAME,
    timeFlag('--request-timeout', 8),
    '--cache-dir',
    KUBECTL_CACHE,
  );
  return [
    `kc() { kubectl --kubeconfig "$k" ${options} "$@"; }`,
    `for k in ${kubeconfigs.map(quote).join(' ')}; do ` +
      `[ -f "$k" ] && why=$(${raw(NODES_PATH)} 2>&1 >"$d/tried") && break; k=; done`,
    `if [ -z "$k" ]; then printf '{"refused":"%s"}\\n' "$({ command -v kubectl >/dev/null 2>&1 && ` +
      `printf '%s' "\${why:-no kubeconfig of an administrator was found}" || ` +
      `printf 'there is no kubectl'; } | tail -n 1 | base64 -w0)"; exit 0; fi`,
  ].join('\n');
}

function etcdSections({ endpoints, caFile, certFile, keyFile, pid }: EtcdAccess): readonly ScriptSection[] {
  const program =
    `e=$(command -v etcdctl) || e=/proc/${pid ?? 'none'}/root/usr/local/bin/etcdctl; ` +
    `[ -x "$e" ] || { echo 'no etcdctl was found, on the machine or in the image of its member' >&2; exit 127; }`;
  const options = command(
    `--endpoints=${endpoints}`,
    `--cacert=${caFile}`,
    `--cert=${certFile}`,
    `--key=${keyFile}`,
    timeFlag('--dial-timeout', 2),
    timeFlag('--command-timeout', 5),
    '-w',
    'json',
  );
  // Environment variables for etcdctl on this machine must not change the command.
  const ask = (...words: readonly string[]): string =>
    `${program}\nenv -i PATH="$PATH" "$e" ${options} ${command(...words)}`;
  return etcdMemberSections(ask);
}

/** The script that reads a cluster through the control plane on which it runs. It uses only `get` and `list`. */
export function clusterViewScript(access: ClusterAccess): string {
  const sections = [...SECTIONS, ...(access.etcd === undefined ? [] : etcdSections(access.etcd))];
  return [
    OWN_DIRECTORY,
    chooser(access),
    sectionsShell(sections, [{ name: 'servers', shell: SHARED_SERVERS }, backendsSection(get)]),
  ].join('\n');
}
