import { expect } from 'vitest';
import { ask, read } from '../on-machine.ts';
import { tryKubectl, type OperatorKubectl } from '../operator-kubectl.ts';
import type { Machine } from '../test-lab.ts';

const API_SERVER_FLAGS = [
  '--profiling=false',
  '--tls-min-version=versiontls12',
  '--audit-log-path=',
  '--encryption-provider-config=',
  '--kubelet-certificate-authority=',
  'alwayspullimages',
  'eventratelimit',
];
const CLUSTER_INFO = 'api/v1/namespaces/kube-public/configmaps/cluster-info';

/** What Kubespray's hardening settings do, as the running components show it. */
export async function expectHardened(operator: OperatorKubectl, nodes: readonly Machine[]): Promise<void> {
  const asRoot = await tryKubectl(operator, 'run', 'as-root', '--image=none', '--dry-run=server');
  expect(asRoot.stderr).toContain('violates PodSecurity "restricted');
  for (const node of nodes) {
    expect(await read(node, 'systemctl show -p IPAddressDeny kubelet'), node.name).toContain('0.0.0.0/0');
    const kubelet = await tryKubectl(operator, 'get', '--raw', `/api/v1/nodes/${node.name}/proxy/configz`);
    expect(kubelet.stdout, node.name).toContain('"seccompDefault":true');
    expect(kubelet.stdout, node.name).toContain(`"address":"${node.address}"`);
    if (node.role === 'worker') continue;
    const flags = (await read(node, 'cat /proc/$(pidof -s kube-apiserver)/cmdline | xargs -0')).toLowerCase();
    for (const flag of API_SERVER_FLAGS) expect(flags, node.name).toContain(flag);
    const anonymous = await ask(node, `curl -ks --noproxy '*' https://${node.address}:6443/${CLUSTER_INFO}`);
    expect(anonymous.stdout, node.name).toContain('"code": 403');
  }
}
