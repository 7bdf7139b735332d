import { parse } from 'yaml';
import { STATIC_PODS, manifestPath } from '../../src/facts/kubernetes-paths.ts';
import { read } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

interface Pod {
  readonly spec: { readonly containers: readonly { readonly command: readonly string[] }[] };
}

const NAMES = 'openssl x509 -noout -subject -issuer -ext subjectAltName,extendedKeyUsage 2>&1';
const CERTIFICATES = `cd /etc/kubernetes; find . -type f | sort
for file in $(find pki -name '*.crt' | sort) /var/lib/kubelet/pki/kubelet-*-current.pem; do
  echo "$file"; ${NAMES} < "$file"
done`;
const KUBECONFIGS = `for file in /etc/kubernetes/*.conf; do
  echo "$file"; grep -E '^ *(server|client-certificate|client-key):' "$file"
  data=$(sed -n 's/^ *client-certificate-data: //p' "$file")
  [ -z "$data" ] || echo "$data" | base64 -d | ${NAMES}
done`;
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
/** A node that has just become Ready keeps this taint for a few seconds. */
const TAINTS = '{.spec.taints[?(@.key!="node.kubernetes.io/not-ready")]}';

/** A patch adds its flag at the end, so the order of etcd's flags is left out. */
async function manifestOf(machine: Machine, component: (typeof STATIC_PODS)[number]): Promise<Pod> {
  const pod = parse(await read(machine, `cat ${manifestPath(component)}`)) as Pod;
  if (component !== 'etcd') return pod;
  const containers = pod.spec.containers.map((container) => ({
    ...container,
    command: container.command.filter((word) => !word.startsWith('--initial-cluster=')).toSorted(),
  }));
  return { ...pod, spec: { ...pod.spec, containers } };
}

/** What does not depend on the way in which a cluster was made: all but keys, dates and `--initial-cluster`. */
export async function controlPlaneTraits(machine: Machine): Promise<Readonly<Record<string, unknown>>> {
  const shared = 'kubeadm-config kubelet-config kube-proxy coredns kubewright-addresses';
  return {
    manifests: await Promise.all(STATIC_PODS.map((component) => manifestOf(machine, component))),
    certificates: await read(machine, CERTIFICATES),
    kubeconfigs: await read(machine, KUBECONFIGS),
    kubelet: await read(machine, 'cd /var/lib/kubelet; cat config.yaml instance-config.yaml kubeadm-flags.env'),
    node: await read(machine, `${KUBECTL} get node ${machine.name} -o 'jsonpath={.metadata.labels}${TAINTS}'`),
    settings: await read(machine, `${KUBECTL} -n kube-system get configmaps ${shared} -o 'jsonpath={.items[*].data}'`),
    access: await read(machine, `${KUBECTL} get clusterrolebindings,rolebindings -A -o name | grep kubeadm | sort`),
  };
}
