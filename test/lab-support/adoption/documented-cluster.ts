import { POD_CIDR } from '../kubeadm/flannel.ts';
import { authorityPin, kubeadmJoin, newSecrets } from '../kubeadm/init-and-join.ts';
import { cachedArtifacts, installMachines, testedRelease } from '../kubeadm/install-machine.ts';
import { PATCHES, machineFiles } from '../kubeadm/machine-files.ts';
import { read } from '../on-machine.ts';
import type { Machine } from '../test-lab.ts';

/** Builds a cluster as kubeadm's page "Creating a cluster with kubeadm" does: the files of the packages, one control plane, no endpoint and no etcdctl. */
export async function buildAsDocumented(machines: readonly Machine[]): Promise<void> {
  const [first, ...workers] = machines as [Machine, ...Machine[]];
  await installMachines(machines, await cachedArtifacts(), { programFolder: 'usr/bin', ofControlPlanes: [], files: machineFiles, hasBalancer: false });
  const { token } = newSecrets();
  const init = [`--kubernetes-version ${testedRelease().kubernetes}`, `--pod-network-cidr ${POD_CIDR}`, `--apiserver-advertise-address ${first.address}`, `--token ${token}`];
  const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system';
  // Lab machines share a kernel, whose table of connections kube-proxy must leave alone.
  const script = `set -e
kubeadm init ${init.join(' ')} --node-name ${first.name} --ignore-preflight-errors=SystemVerification --patches ${PATCHES} --skip-phases addon/kube-proxy
${kubectl} get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' > /root/kubeadm.yaml
cat >> /root/kubeadm.yaml <<'END'
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: ${first.address} }
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
conntrack: { maxPerCore: 0, min: 0 }
END
kubeadm init phase addon kube-proxy --config /root/kubeadm.yaml`;
  await read(first, script, { deadlineMs: 300_000, isSecret: true });
  const pin = await authorityPin(first);
  await Promise.all(workers.map((machine) => kubeadmJoin(machine, { endpoint: `${first.address}:6443`, token, pin })));
}
