import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { defaultVersion } from '../../../src/catalogue/catalogue.ts';
import { hostFlags, settleForeign } from '../../lab-support/adoption/foreign-cluster.ts';
import { stepsLeft } from '../../lab-support/adoption/foreign-lab.ts';
import { buildLikeKubespray } from '../../lab-support/adoption/kubespray-cluster.ts';
import { DNS_ADDRESS } from '../../lab-support/adoption/kubespray-files.ts';
import {
  PREPARE_KERNEL,
  addServiceAddresses,
  configureIpvs,
  forceIptables,
} from '../../lab-support/adoption/kubespray-ipvs.ts';
import { installPackage } from '../../lab-support/debian-packages.ts';
import { ENVIRONMENT_FILE, mustKubewright } from '../../lab-support/kubewright.ts';
import { read, readLines } from '../../lab-support/on-machine.ts';
import { kubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { VM_SLOWNESS, clearLab, machinesOf, raiseLab, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwsprayvs', subnet: '10.88.195.0/24', controlPlanes: 1, workers: 0 };
const env = { KUBEWRIGHT_TIMEOUT_FACTOR: String(VM_SLOWNESS) };
const PATIENTLY = { timeout: 600_000, interval: 10_000 };
/** One line for each address, virtual server, chain and ipset. */
const OF_IPVS = `ip -o address show | grep -F kube-ipvs0; grep -E '^(TCP|UDP) ' /proc/net/ip_vs
iptables-save | grep '^:KUBE-IPVS'; ipset list -n`;
/** The kernel prints the service `kubernetes`, 10.233.0.1:443, in hexadecimal. */
const WITH_IPVS = /inet 10\.233\.0\.1\/32.*^TCP +0AE90001:01BB rr.*^:KUBE-IPVS-FILTER.*^KUBE-CLUSTER-IP$/ms;
const MODE = 'curl -sS 127.0.0.1:10249/proxyMode';

const directory = scratchDirectory();
const file = join(directory, 'cluster.yaml');
let controlPlane: Machine;
let worker: Machine;
let operator: OperatorKubectl;

const run = (...words: readonly string[]): Promise<unknown> => mustKubewright([...words, '-f', file]);
const system = (...words: readonly string[]): Promise<string> => kubectl(operator, '-n', 'kube-system', ...words);

/** `verify` judges one moment, and pods start slowly on an emulated machine. */
async function verify(): Promise<void> {
  await system('rollout', 'status', 'deployment/coredns', '--timeout=600s');
  await run('verify');
}

beforeAll(async () => {
  writeFileSync(join(directory, ENVIRONMENT_FILE), JSON.stringify(env));
  await clearLab(LAB);
  await raiseLab(LAB);
  await mustKubewright(['lab', 'up', '--name', LAB.name, '--control-planes', '1', '--workers', '1', '--vm'], { env });
  const machines = await machinesOf(LAB.name);
  [controlPlane, worker] = [machines[0]!, { ...machines[1]!, isVirtual: true }];
  await read(worker, PREPARE_KERNEL);
  // Without ipvsadm, the reset must ask the kernel itself.
  await installPackage(worker, 'ipset', directory);
  await buildLikeKubespray([controlPlane, worker], directory, defaultVersion, {
    beforeJoins: async () => {
      await forceIptables(controlPlane);
      await configureIpvs(controlPlane);
      await addServiceAddresses(controlPlane);
    },
  });
  operator = await settleForeign([controlPlane, worker], directory);
});
afterAll(() => clearLab(LAB));

it('adopts a cluster with ipvs', async () => {
  expect(await read(worker, OF_IPVS)).toMatch(WITH_IPVS);
  const host = existsSync(file) ? [] : hostFlags(controlPlane);
  await run('adopt', ...host, '--yes', '--no-verify', '--source', 'go', '--allow', 'api-pause');
  await run('adopt', '--finish', '--yes');
  expect(await stepsLeft({ file })).toEqual([]);
  await run('apply', '--yes', '--no-verify');
});

it('verifies it, and plans nothing', async () => {
  await verify();
  expect(await stepsLeft({ file })).toEqual([]);
  expect(await read(worker, MODE)).toBe('ipvs');
});

it("has taken no address of a service for a node's", async () => {
  const { address } = controlPlane;
  expect(await read(controlPlane, 'ip -o address show dev kube-ipvs0')).toContain(`${DNS_ADDRESS}/32`);
  expect(await readLines(controlPlane, 'xargs -0n1 < /proc/$(pgrep -xn kube-apiserver)/cmdline')).toContain(
    `--advertise-address=${address}`,
  );
  expect(await kubectl(operator, 'get', 'endpointslice/kubernetes', '-o=jsonpath={..addresses[*]}')).toBe(address);
  expect(
    await system('get', 'nodes', '-o=jsonpath={.items[*].status.addresses[?(@.type=="InternalIP")].address}'),
  ).toBe(`${address} ${worker.address}`);
  for (const name of ['apiserver', 'etcd/server', 'etcd/peer']) {
    const names = await read(
      controlPlane,
      `openssl x509 -noout -ext subjectAltName -in /etc/kubernetes/pki/${name}.crt`,
    );
    expect([names.includes(address), names.includes(DNS_ADDRESS)], name).toEqual([true, false]);
  }
});

it('changes to nftables, and leaves nothing of ipvs', async () => {
  // kube-proxy deletes only a dummy interface of that name.
  await read(controlPlane, 'ip link delete kube-ipvs0 || :');
  writeFileSync(file, readFileSync(file, 'utf8').replace('mode: ipvs', 'mode: nftables'));
  await run('apply', '--yes', '--no-verify', '--source', 'go');
  for (const machine of [controlPlane, worker]) expect(await read(machine, MODE)).toBe('nftables');
  expect(await readLines(worker, OF_IPVS)).toEqual([]);
  await verify();
});

it('resets a node with ipvs, and leaves nothing of it', async () => {
  // By hand, because `apply` would drain both nodes again.
  await configureIpvs(controlPlane);
  await addServiceAddresses(controlPlane);
  await system('delete', 'pods', '-l', 'k8s-app=kube-proxy', '--field-selector', `spec.nodeName=${worker.name}`);
  await expect.poll(() => read(worker, OF_IPVS), PATIENTLY).toMatch(WITH_IPVS);

  const name = parseDocument(readFileSync(file, 'utf8')).getIn(['metadata', 'name']) as string;
  await run('reset', '--yes', '--allow', `reset=${name}`);
  expect(await readLines(worker, OF_IPVS)).toEqual([]);
  for (const machine of [controlPlane, worker])
    expect(await read(machine, 'ip -o link && iptables-save && nft list tables')).not.toMatch(/kube-/i);
});
