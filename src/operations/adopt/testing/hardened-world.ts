import { stringify } from 'yaml';
import { KUBELET_UNIT_PATH } from '../../../adoptable/plan/wanted-kubelet.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../../facts/kubelet-addresses.ts';
import { ADMIN_CONF, CLUSTER_CA, KUBELET_CONFIG, manifestPath } from '../../../facts/kubernetes-paths.ts';
import { PLAIN_RESOLVER } from '../../../facts/probes/resolver.ts';
import { clientCertificate } from '../../../sim/client-certificate.ts';
import { parseYamlOnce } from '../../../sim/kubeadm-documents.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import { encryptLikeKubespray } from './foreign-world.ts';

interface Pod {
  readonly spec: { containers: [{ command: string[]; volumeMounts: object[] }]; volumes: object[] };
}

/** Sets flags of a static pod, and adds volumes as `[name, path on the node, path in the pod]`. */
export function changePod(
  machine: SimMachine,
  program: Parameters<typeof manifestPath>[0],
  flags: Readonly<Record<string, string>>,
  volumes: readonly (readonly [string, string, string])[] = [],
): void {
  const pod = JSON.parse(machine.text(manifestPath(program))) as Pod;
  const [container] = pod.spec.containers;
  container.command = [
    ...container.command.filter((word) => !Object.hasOwn(flags, word.slice(2, word.indexOf('=')))),
    ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
  ];
  for (const [name, path, mountPath] of volumes) {
    container.volumeMounts.push({ name, mountPath });
    pod.spec.volumes.push({ name, hostPath: { path } });
  }
  machine.write(manifestPath(program), JSON.stringify(pod));
}

export function changeKubelet(machine: SimMachine, fields: object): void {
  machine.write(KUBELET_CONFIG, stringify({ ...parseYamlOnce<object>(machine.text(KUBELET_CONFIG)), ...fields }));
}

const CIPHERS = ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305'];
const OF_ALL = { 'tls-min-version': 'VersionTLS12', 'tls-cipher-suites': CIPHERS.join(','), profiling: 'false' };

/** What Kubespray's guide to hardening gives the components, except the flags that name files. */
export const HARDENED_FLAGS = {
  'kube-apiserver': {
    ...OF_ALL,
    'enable-admission-plugins':
      'EventRateLimit,AlwaysPullImages,ServiceAccount,NamespaceLifecycle,NodeRestriction,LimitRanger,' +
      'ResourceQuota,MutatingAdmissionWebhook,ValidatingAdmissionWebhook,PodNodeSelector,PodSecurity',
    'kubelet-certificate-authority': CLUSTER_CA,
    'request-timeout': '120s',
    'service-account-lookup': 'true',
    'audit-log-maxage': '30',
    'audit-log-maxbackup': '10',
    'audit-log-maxsize': '100',
  },
  'kube-controller-manager': {
    ...OF_ALL,
    'bind-address': '127.0.0.1',
    'terminated-pod-gc-threshold': '50',
    'feature-gates': 'RotateKubeletServerCertificate=true',
  },
  'kube-scheduler': { ...OF_ALL, 'bind-address': '127.0.0.1' },
} as const;
export const HARDENED_PROGRAMS = Object.keys(HARDENED_FLAGS) as readonly (keyof typeof HARDENED_FLAGS)[];

/** With `kube_reserved` and `system_reserved`. */
export const HARDENED_KUBELET = {
  serverTLSBootstrap: true,
  protectKernelDefaults: true,
  seccompDefault: true,
  eventRecordQPS: 1,
  streamingConnectionIdleTimeout: '5m',
  makeIPTablesUtilChains: true,
  featureGates: { RotateKubeletServerCertificate: true },
  tlsMinVersion: 'VersionTLS12',
  tlsCipherSuites: CIPHERS,
  kubeletCgroups: '/kube.slice/kubelet.service',
  kubeReservedCgroup: '/kube.slice',
  systemReservedCgroup: '/system.slice',
  enforceNodeAllocatable: ['pods', 'kube-reserved'],
};

export const ADMISSION_PLUGINS = {
  EventRateLimit: {
    apiVersion: 'eventratelimit.admission.k8s.io/v1alpha1',
    kind: 'Configuration',
    limits: [{ type: 'User', qps: 50, burst: 100 }],
  },
  ResourceQuota: { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'ResourceQuotaConfiguration' },
  PodNodeSelector: { podNodeSelectorPluginConfig: { clusterDefaultNodeSelector: null } },
  PodSecurity: {
    apiVersion: 'pod-security.admission.config.k8s.io/v1',
    kind: 'PodSecurityConfiguration',
    defaults: { enforce: 'restricted' },
    exemptions: { usernames: [], namespaces: ['kube-system'] },
  },
};
export const AUDIT_RULES = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata }]\n';

/** Without a DNS cache, Kubespray puts the service of CoreDNS before the machine's own nameserver. */
const KUBESPRAYS_RESOLVER = `domain cluster.local
search default.svc.cluster.local svc.cluster.local
nameserver 10.96.0.3
nameserver 10.0.0.254
`;

function hardenControlPlane(machine: SimMachine): void {
  const [admission, audit] = ['/etc/kubernetes/admission-controls', '/etc/kubernetes/audit-policy'];
  const plugins = Object.entries(ADMISSION_PLUGINS).map(([name, settings]) => {
    machine.write(`${admission}/${name.toLowerCase()}.yaml`, stringify(settings));
    return { name, path: `/etc/kubernetes/${name.toLowerCase()}.yaml` };
  });
  machine.write(
    `${admission}/admission-controls.yaml`,
    stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AdmissionConfiguration', plugins }),
  );
  machine.write(`${audit}/policy.yaml`, AUDIT_RULES);
  for (const program of HARDENED_PROGRAMS) changePod(machine, program, HARDENED_FLAGS[program]);
  const files = {
    'admission-control-config-file': '/etc/kubernetes/admission-controls.yaml',
    'audit-policy-file': `${audit}/policy.yaml`,
    'audit-log-path': '/var/log/kube-apiserver-log.json',
  };
  changePod(machine, 'kube-apiserver', files, [
    ['admission-control-configs', admission, '/etc/kubernetes'],
    ['audit-policy', audit, audit],
    ['audit-logs', '/var/log/kubernetes/audit', '/var/log'],
  ]);
}

/** Gives a cluster of Kubespray's layout everything that its guide to hardening asks for. */
export function harden(world: SimWorld): void {
  const machines = [...world.machines.values()];
  const unit = [
    '[Service]',
    'ExecStartPre=/bin/mkdir -p /sys/fs/cgroup/cpu/kube.slice',
    'IPAddressDeny=any',
    `IPAddressAllow=localhost link-local 10.244.0.0/16 ${machines.map(({ address }) => address).join(' ')}`,
  ];
  encryptLikeKubespray(world);
  for (const machine of machines) {
    const { name, address } = machine;
    if (machine.has(ADMIN_CONF)) hardenControlPlane(machine);
    changeKubelet(machine, HARDENED_KUBELET);
    machine.write(PLAIN_RESOLVER, KUBESPRAYS_RESOLVER);
    machine.write(KUBELET_UNIT_PATH, `${unit.join('\n')}\n`);
    machine.certify(KUBELET_SERVING_CERTIFICATE, {
      ...clientCertificate(`system:node:${name}`),
      names: [name],
      addresses: [address],
    });
  }
  if (world.cluster !== undefined) world.cluster.isClusterInfoPrivate = true;
}
