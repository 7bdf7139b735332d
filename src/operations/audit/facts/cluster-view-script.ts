import { ASK_FUNCTION, askShell } from '../../../facts/api/api-questions.ts';
import type { ApiRead } from '../../../facts/api/api-reads.ts';
import { leaseSection } from '../../../facts/damage/ties.ts';
import { configMapsOf } from '../../../facts/observe/parse-cluster.ts';
import type { Sections } from '../../../facts/observe/sections.ts';
import { TOKEN_TYPE, tokenSection } from '../../../facts/probes/bootstrap-tokens.ts';
import { OVERVIEW_READS } from '../../../facts/probes/cluster-overview.ts';
import { etcdMemberSections } from '../../../facts/probes/etcd-members.ts';
import { somePolicySection } from '../../../facts/probes/some-policy.ts';
import { podSection } from '../../../facts/probes/workloads.ts';
import { sectionScript, type ScriptSection } from '../../../facts/section-script.ts';
import { servingRequestsSection } from '../../../facts/serving-requests.ts';
import { CURL_TIMED_OUT, curlAsAdmin } from '../../../shell/api-requests.ts';
import { fieldLines } from '../../../shell/kubectl.ts';
import { command } from '../../../shell/quote.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import { ADMISSION_READS } from './admission.ts';
import { loginFunctions, type Login } from './any-login.ts';
import { ASK_SERVERS, MOST_SERVERS } from './ask-servers.ts';
import type { EtcdAccess } from './cluster-access.ts';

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

const SERVER = /^[- ]*server: *"?(https?:\/\/[!#-~]{1,300})|^controlPlaneEndpoint: *"?([!#-.0-~]{1,300}:\d+)/gm;

/** The servers that shared objects name. The inspection of machines tries only those in their kubeconfigs. */
export function sharedServersIn(sections: Sections): readonly string[] {
  const maps = ['system', 'public'].flatMap((name) => configMapsOf(sections.get(name)));
  const texts = maps.flatMap(([, data]) => Object.values(data).map(String));
  const named = texts.flatMap((text) => [...text.matchAll(SERVER)].map(([, url, at]) => url ?? `https://${at}`));
  return [...new Set(named)].sort().slice(0, MOST_SERVERS);
}

/** For services with a selector, the controller labels the slices that it maintains. */
const MANUAL_SLICES =
  '/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices?labelSelector=' +
  'endpointslice.kubernetes.io%2Fmanaged-by%21%3Dendpointslice-controller.k8s.io';

export const CLUSTER_VIEW_READS: readonly ApiRead[] = [
  ...OVERVIEW_READS,
  {
    name: 'system',
    form: 'list',
    paths: CONFIG_MAPS.map((name) => `/api/v1/namespaces/kube-system/configmaps/${name}`),
  },
  { name: 'public', form: 'list', paths: ['/api/v1/namespaces/kube-public/configmaps/cluster-info'] },
  { name: 'manual', form: 'object', paths: [MANUAL_SLICES] },
  { name: 'deployments', form: 'object', paths: ['/apis/apps/v1/namespaces/kube-system/deployments'] },
  { name: 'daemonsets', form: 'object', paths: ['/apis/apps/v1/daemonsets'] },
  podSection,
  ...ADMISSION_READS,
  servingRequestsSection,
  leaseSection,
  somePolicySection,
];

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

/** The secret of a token stays on the node. kubectl asks if curl is missing, or cannot use the login. */
function tokensSection(): ScriptSection {
  const rows = { ...tokenSection(['.data.expiration']), name: 'rows' };
  const words = ['-n', 'kube-system', 'secrets', `--field-selector=type=${TOKEN_TYPE}`, '-o', fieldLines(...rows.form)];
  const shell = `${ASK_FUNCTION}
api() { ${curlAsAdmin('"$d/authority"')}; }
if take_login; then
  ${askShell([rows])}
  read -r code < "$d/rows.exit"
  case $code in 0 | ${CURL_TIMED_OUT}) cat "$d/rows"; cat "$d/rows.error" >&2; exit "$code" ;; esac
fi
kc ${command('get', ...words)}`;
  return { name: 'tokens', shell };
}

/** The part of the view that runs on the control plane. It only reads. It tries whether the `servers` answer. */
export function clusterViewScript(login: Login, etcd: EtcdAccess | undefined, servers: readonly string[]): string {
  const tried = { name: 'servers', shell: `${command('printf', '%s\\n', '', ...servers)} | ${ASK_SERVERS}` };
  return sectionScript(
    [tokensSection(), ...(etcd === undefined ? [] : etcdSections(etcd)), tried],
    loginFunctions(login),
  );
}
