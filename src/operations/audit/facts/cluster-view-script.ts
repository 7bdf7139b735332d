import { command } from '../../../shell/quote.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import { leaseSection } from '../../../facts/damage/ties.ts';
import { tokenSection } from '../../../facts/probes/bootstrap-tokens.ts';
import { OVERVIEW_SECTIONS } from '../../../facts/probes/cluster-overview.ts';
import { etcdMemberSections } from '../../../facts/probes/etcd-members.ts';
import { somePolicySection } from '../../../facts/probes/some-policy.ts';
import { podSection } from '../../../facts/probes/workloads.ts';
import {
  OWN_DIRECTORY,
  printSections,
  runSection,
  startSections,
  type ScriptSection,
} from '../../../facts/section-script.ts';
import { servingRequestsSection } from '../../../facts/serving-requests.ts';
import { ADMISSION_QUESTIONS, webhooksSection, backendsSection } from './admission.ts';
import { ASK_SERVERS } from './ask-servers.ts';
import type { ClusterAccess, EtcdAccess } from './cluster-access.ts';
import { ASK_FUNCTION, type ApiQuestion } from '../../../facts/api/api-questions.ts';
import { askWithAnyLogin } from './ask-with-any-login.ts';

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

const get = (...words: readonly string[]): string => `kc ${command('get', ...words)}`;

/** Tries the servers that shared objects name. The inspection of machines tries only those in their kubeconfigs. */
const SHARED_SERVERS = [
  'cat "$d/system" "$d/public"',
  String.raw`sed 's/\\n/\n/g'`,
  String.raw`sed -nE 's#^[- ]*server: *[\\"]*(https?://[^ "\\]+).*#\1#p; ` +
    String.raw`s#^controlPlaneEndpoint: *[\\"]*([^ "\\/]+:[0-9]+).*#https://\1#p'`,
  ASK_SERVERS,
].join(' | ');

/** For services with a selector, the controller labels the slices that it maintains. */
const MANUAL_SLICES =
  '/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices?labelSelector=' +
  'endpointslice.kubernetes.io%2Fmanaged-by%21%3Dendpointslice-controller.k8s.io';

const QUESTIONS: readonly ApiQuestion[] = [
  ...OVERVIEW_SECTIONS,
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
  tokenSection(['.data.expiration']),
  ...ADMISSION_QUESTIONS,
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

/** The script that reads a cluster through the control plane on which it runs. It uses only `get` and `list`. */
export function clusterViewScript(access: ClusterAccess): string {
  const ofEtcd = access.etcd === undefined ? [] : etcdSections(access.etcd);
  const servers = { name: 'servers', shell: SHARED_SERVERS };
  const ofWebhooks = [webhooksSection(get), backendsSection(get)];
  return [
    OWN_DIRECTORY,
    ASK_FUNCTION,
    askWithAnyLogin(access, QUESTIONS),
    startSections([...ofEtcd, servers]),
    ...ofWebhooks.map(runSection),
    'wait',
    printSections([...QUESTIONS, ...ofEtcd, servers, ...ofWebhooks].map(({ name }) => name)),
  ].join('\n');
}
