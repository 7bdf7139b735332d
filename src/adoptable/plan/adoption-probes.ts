import { moveMarkProbe, recordProbe } from '../../facts/adoption/adoption-record.ts';
import {
  CLUSTER_CA,
  CONTROL_PLANE_COMPONENTS,
  ETCD_DATA,
  KUBELET_CONFIG,
  KUBELET_FLAGS,
  manifestPath,
  PKI_DIR,
  SHARED_PKI_FILES,
} from '../../facts/kubernetes-paths.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { kubeconfigsOf } from '../../rules/control-plane/node-credentials.ts';
import { ETCD_SWITCH, ETCD_UNIT } from '../../shell/adoption-paths.ts';
import { ETCD_CERTIFICATE_FILES } from '../facts/etcd-certificate-files.ts';
import { CARRIED_FILES, CARRIED_SYSCTLS } from './checks/read-node-needs.ts';
import { KUBESPRAYS_TIMER } from './checks/read-renewal.ts';
import { LOCAL_BALANCERS, UNIT_ETCD_CA } from './found-cluster.ts';
import { KUBESPRAY_KUBELET_CONFIG } from './wanted-kubelet.ts';

const SERVING_CERTIFICATE = `${PKI_DIR}/apiserver.crt`;
const PRESENT = [
  ETCD_DATA,
  KUBESPRAY_KUBELET_CONFIG,
  PKI_DIR,
  SERVING_CERTIFICATE,
  ...SHARED_PKI_FILES.map((name) => `${PKI_DIR}/${name}`),
  ...ETCD_CERTIFICATE_FILES,
  ...Object.values(UNIT_ETCD_CA),
  ...LOCAL_BALANCERS,
];
const READ = [...CONTROL_PLANE_COMPONENTS.map(manifestPath), CLUSTER_CA, KUBELET_CONFIG, KUBELET_FLAGS, ETCD_SWITCH];

/** What an adoption asks every node, in addition to the probes of a deployment. */
export const adoptionProbes: readonly ProbeRequest[] = [
  recordProbe,
  moveMarkProbe,
  { probe: 'unit', unit: ETCD_UNIT },
  { probe: 'unit', unit: KUBESPRAYS_TIMER },
  { probe: 'certificate', path: SERVING_CERTIFICATE },
  { probe: 'encryption-keys' },
  ...kubeconfigsOf('control-plane').map((path) => ({ probe: 'kubeconfig', path }) as const),
  ...Object.keys(CARRIED_SYSCTLS).map((name) => ({ probe: 'sysctl', name }) as const),
  ...PRESENT.map((path) => ({ probe: 'file', path, text: false }) as const),
  ...[...READ, ...CARRIED_FILES].map((path) => ({ probe: 'file', path, text: true }) as const),
];
