import { rootCertificates } from 'node:tls';
import { apiVersionOf, clusterText, controlPlane, worker } from './cluster-texts.ts';
import { flags, kubelet, kubeProxy, nodeKubelet, spec, nodes } from './problem-texts.ts';

const nodeFlags = (flag: string, component: string): string =>
  clusterText({ nodes: [controlPlane(1, `${component}: { extraArgs: { ${flag} } }`)] });
const inApiServer = (settings: string): string => spec(`controlPlane: { apiServer: { ${settings} } }`);
const inline = (key: string, content: string): string =>
  clusterText({
    spec: `controlPlane: { files: { ${key}: ¦{ content: "{ apiVersion: ${apiVersionOf(key)}, ${content} }" } } }`,
  });

/** Files with problems of components' files, flags and fields, by code. */
export const componentCases = {
  'file-path-invalid': ['""', '{ fromFile: a.yaml }', '7'].map((text) =>
    clusterText({ spec: `controlPlane: { files: { admission: ¦${text} } }` }),
  ),
  'file-missing': [
    clusterText({ spec: 'controlPlane: { files: { auditPolicy: ¦audit.yaml } }' }),
    inline('admission', 'kind: AdmissionConfiguration, plugins: [{ path: a.yaml }]'),
  ],
  'ca-unfit': [
    clusterText({
      spec: `controlPlane: { ca: { certificate: ¦{ content: ${JSON.stringify(rootCertificates[0])} } } }`,
    }),
  ],
  'file-content-invalid': [
    inline('auditPolicy', 'kind: Pod'),
    inline('auditWebhook', '['),
    inline('scheduler', 'kind: KubeSchedulerConfiguration, clientConnection: { kubeconfig: /root/config }'),
  ],
  'file-conflict': [
    clusterText({ spec: 'controlPlane: { files: { ¦oidcCA: ca.crt } }' }),
    clusterText({
      spec: 'controlPlane: { files: { ¦authentication: a.yaml }, apiServer: { extraArgs: { oidc-groups-claim: a } } }',
    }),
    clusterText({ spec: 'podSecurity: baseline\ncontrolPlane: { files: { ¦admission: a.yaml } }' }),
  ],
  'file-denies-anonymous': [
    inline('authentication', 'kind: AuthenticationConfiguration, anonymous: { enabled: false }'),
  ],
  'file-lacks-authorizer': [inline('authorization', 'kind: AuthorizationConfiguration, authorizers: [{ type: RBAC }]')],
  'file-lacks-default-scheduler': [
    inline('scheduler', 'kind: KubeSchedulerConfiguration, profiles: [{ schedulerName: mine }]'),
  ],
  'file-rejects-system-pods': [
    inline(
      'admission',
      'kind: AdmissionConfiguration, plugins: ' +
        '[{ configuration: { kind: PodSecurityConfiguration, defaults: { enforce: baseline } } }]',
    ),
  ],

  'flag-unknown': [
    flags('¦event-ttll: 2h'),
    nodes(controlPlane(1, 'apiServer: { extraArgs: { ¦bind-addres: 10.0.0.11 } }')),
    flags('¦node-monitor-period-seconds: 5', 'controllerManager'),
    flags('¦event-ttl: 2h', 'scheduler'),
    nodeFlags('¦election-timout: 2000', 'etcd'),
  ],
  'flag-name-invalid': [flags('¦--event-ttl: 2h'), flags('¦event_ttl: 2h')],
  'flag-value-type': [flags('event-ttl: ¦7d'), flags('event-ttl: [1h, ¦60]')],
  'flag-value-invalid': [flags('event-ttl: ¦"2h\\n--anonymous-auth=false"')],
  'flag-node-scoped': [
    flags('¦advertise-address: 10.0.0.11'),
    flags('¦bind-address: 10.0.0.11'),
    flags('event-ttl: 2h, ¦advertise_address: 10.0.0.11'),
    flags('¦bind-address: 10.0.0.99', 'controllerManager'),
    flags('¦listen-metrics-urls: "http://127.0.0.1:2381,http://0.0.0.0:2381"', 'etcd'),
    flags('¦bind-address: 10.0.0.11', 'scheduler'),
    flags('¦listen-metrics-urls: "http://127.0.0.1:2381"', 'etcd'),
  ],
  'flag-cluster-scoped': [
    nodes(controlPlane(1, 'apiServer: { extraArgs: { ¦event-ttl: 2h } }')),
    nodeFlags('¦quota-backend-bytes: 4294967296', 'etcd'),
  ],
  'flag-managed': [
    flags('¦anonymous-auth: false'),
    nodes(controlPlane(1, 'apiServer: { extraArgs: { ¦advertise-address: 10.0.0.11 } }')),
    nodes(controlPlane(1, 'apiServer: { extraArgs: { ¦secure-port: 8443 } }')),
    flags('¦cluster-cidr: 10.200.0.0/16', 'controllerManager'),
    nodeFlags('¦leader-elect: false', 'scheduler'),
    flags('¦data-dir: /data', 'etcd'),
    nodeFlags('¦initial-cluster-state: new', 'etcd'),
  ],
  'flag-names-file': [
    flags('audit-log-path: ¦/etc/kubernetes/audit.log'),
    flags('audit-policy-file: ¦/etc/kubernetes/audit.yaml'),
    flags('config: ¦/etc/kubernetes/scheduler.yaml', 'scheduler'),
    nodeFlags('flex-volume-plugin-dir: ¦/opt', 'controllerManager'),
  ],
  'flag-value-lacks': [
    flags('enable-admission-plugins: ¦PodNodeSelector'),
    nodeFlags('listen-metrics-urls: ¦"http://10.0.0.11:2381"', 'etcd'),
  ],
  'flag-needs-other': [flags('¦oidc-client-id: kubernetes'), flags('¦oidc-issuer-url: https://id.example.com')],
  'resources-invalid': [
    ...['512m', '512', '8GB', '0', '[1Gi]'].map((text) => inApiServer(`resources: { limits: { memory: ¦${text} } }`)),
    ...['0', '-1', '1Gi', '0.0001'].map((text) => inApiServer(`resources: { requests: { cpu: ¦${text} } }`)),
    inApiServer('resources: { requests: { memory: 2Gi }, limits: { memory: ¦2G } }'),
    inApiServer('resources: { limits: { cpu: ¦200m } }'),
    clusterText({
      spec: 'controlPlane: { etcd: { resources: { limits: { cpu: ¦1 } } } }',
      nodes: [controlPlane(1, 'etcd: { resources: { requests: { cpu: 2 } } }')],
    }),
  ],
  'env-invalid': [
    inApiServer('env: { ¦A=B: a }'),
    ...['API_TOKEN: ¦abc', 'HTTPS_PROXY: ¦"http://ops:abc@a.io"', 'A: ¦$(B)', 'A: ¦"a\\nb"', 'GOMEMLIMIT: ¦7Gi'].map(
      (text) => inApiServer(`env: { ${text} }`),
    ),
    spec('controlPlane: { etcd: { env: { ETCD_FORCE_NEW_CLUSTER: ¦true } } }'),
  ],
  'component-on-worker': [
    nodes(controlPlane(1), worker('¦apiServer: { extraArgs: {} }')),
    nodes(controlPlane(1), worker('¦etcd: {}')),
  ],
  'hold-on-control-plane': [nodes('{ name: cp-1, address: 10.0.0.11, role: control-plane, hold: ¦true }')],
  'address-of-other-node': [
    nodes(controlPlane(1, 'apiServer: { extraArgs: { bind-address: ¦10.0.0.21 } }'), worker('labels: {}')),
    nodeKubelet('address: ¦10.0.0.11'),
    nodes(controlPlane(1, 'etcd: { env: { PEER: ¦10.0.0.21 } }'), worker('labels: {}')),
  ],
  'node-address-in-cluster-scope': [
    flags('oidc-client-id: a, oidc-issuer-url: ¦"https://10.0.0.21:8443/"'),
    ...['10.0.0.21', '10.0.0.0/8,10.0.0.21/32', 'http://10.0.0.21/8', '10.0.0.21:4317'].map((text) =>
      inApiServer(`env: { NO_PROXY: ¦"${text}" }`),
    ),
    kubelet('tracing: ¦{ endpoint: "10.0.0.21:4317" }'),
    flags('distributed-tracing-address: ¦"10.0.0.21:4317"', 'etcd'),
  ],

  'field-unknown': [
    spec('pools: { a: { kubelet: { config: { ¦maxPod: 5 } } } }'),
    kubelet('¦maxPod: 200'),
    kubelet('¦constructor: 1'),
    nodeKubelet('¦maxPod: 200'),
    kubeProxy('iptables: { ¦masqueradeAl: true }'),
  ],
  'field-type': [
    kubelet('maxPods: ¦"200"'),
    kubelet('evictionHard: ¦{ memory.available: 100 }'),
    kubelet('featureGates: ¦[A]'),
    nodeKubelet('maxPods: ¦many'),
    kubeProxy('conntrack: { tcpCloseWaitTimeout: ¦60 }'),
    kubelet('crashLoopBackOff: { maxContainerRestartPeriod: ¦1 }'),
  ],
  'field-value-rejected': [kubelet('maxPods: ¦-5'), nodeKubelet('cpuManagerPolicy: ¦Static')],
  'field-surprising': [
    kubelet('¦evictionHard: { memory.available: 200Mi }'),
    kubelet('¦readOnlyPort: 10255'),
    kubelet('¦enforceNodeAllocatable: [pods, system-reserved]'),
    nodeKubelet('¦reservedSystemCPUs: "0", systemReserved: { cpu: "1" }'),
  ],
  'field-node-scoped': [
    kubelet('¦resolvConf: /run/systemd/resolve/resolv.conf'),
    kubelet('¦providerID: x'),
    kubelet('¦failSwapOn: false'),
    kubelet('¦registerWithTaints: []'),
    kubeProxy('¦bindAddress: 10.0.0.11'),
    kubeProxy('¦hostnameOverride: cp-1'),
    kubeProxy('¦metricsBindAddress: "10.0.0.99:10249"'),
    kubeProxy('¦nodePortAddresses: [10.0.0.0/24, 10.0.1.7/32]'),
  ],
  'field-repeated': [kubelet('¦serverTLSBootstrap: true'), nodeKubelet('¦cgroupDriver: systemd')],
  'field-managed': [
    kubelet('¦staticPodPath: /etc/kubernetes/manifests'),
    kubelet('¦authentication: { anonymous: { enabled: true } }'),
    kubelet('¦clusterDNS: [10.96.0.10]'),
    nodeKubelet('¦cgroupDriver: cgroupfs'),
    nodeKubelet('¦failSwapOn: false'),
    nodeKubelet('¦registerWithTaints: []'),
    kubeProxy('¦mode: ipvs'),
    kubeProxy('conntrack: { ¦min: 0 }'),
  ],
};
