// What companies set on their first day, together, through the life of one small cluster.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { BackupJson } from '../../../src/contract/backup.ts';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import { DNS_CACHE_ADDRESS } from '../../../src/model/dns-cache.ts';
import { NODE_CACHE } from '../../lab-support/adoption/dns-cache.ts';
import { audited } from '../../lab-support/audit.ts';
import {
  caSetting,
  issue,
  makeCompany,
  whySiblingNotRejected,
  whyUnverified,
  type Issued,
} from '../../lab-support/company-ca.ts';
import { giveDnsCacheImage } from '../../lab-support/dns-cache-image.ts';
import { testedRelease } from '../../lab-support/kubeadm/install-machine.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { PROBE_RESOURCES } from '../../lab-support/probe-pods.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { startRegistry, type SmallRegistry } from '../../lab-support/small-registry.ts';
import { clearLab, raiseLab, readClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwcompany', subnet: '10.88.154.0/24', controlPlanes: 2, workers: 1 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const REGISTRY = 'registry.example.internal';
const REQUESTS = { cpu: '300m', memory: '512Mi' };

if (NODE_CACHE === '') console.warn('settings/first-day needs the binary node-cache in KUBEWRIGHT_TEST_NODE_CACHE');

describe.skipIf(NODE_CACHE === '')("a company's registry, CA, requests and DNS cache", () => {
  const folder = scratchDirectory();
  const file = join(folder, 'cluster.yaml');
  const company = makeCompany(join(folder, 'company'));
  const gateway = gatewayOf(LAB.subnet);
  const state = { ca: company.first, version: '1.36.3', controlPlanes: ['cp-1'] };
  let machines: readonly Machine[];
  let registry: SmallRegistry;

  const run = (...words: readonly string[]) => mustKubewright([...words, '-f', file, '--yes', '--no-verify']);
  const apply = (...flags: readonly string[]) => run('apply', '--source', 'go', ...flags);
  const members = () => machines.filter(({ name }) => [...state.controlPlanes, 'w-1'].includes(name));

  /** Without `withKey`, the file names a key that the workstation does not have. */
  async function writeFile({ withKey = false } = {}): Promise<void> {
    const plain = await readClusterFile(LAB.name);
    const ca: Issued = withKey ? state.ca : { ...state.ca, key: join(folder, 'deleted.key') };
    const spec = {
      ...plain.spec,
      kubernetes: { version: state.version },
      addons: { metricsServer: { enabled: false } },
      os: { hosts: { [REGISTRY]: gateway }, trustedCAs: [company.root.certificate] },
      dns: { cache: true },
      controlPlane: { ca: caSetting(ca), apiServer: { resources: { requests: REQUESTS }, env: { GOGC: '80' } } },
      nodes: plain.spec.nodes.filter((node) => members().some(({ name }) => name === node['name'])),
    };
    writeFileSync(file, stringify({ ...plain, spec }));
  }

  /** The files of a new pod, and an answer of its first name server. */
  async function fromPod(controlPlane: Machine): Promise<string> {
    const script = `for file in /var/run/secrets/kubernetes.io/serviceaccount/ca.crt /etc/resolv.conf; do
  while read -r line; do echo "$line"; done < $file; done
/bin/busybox nslookup -type=a kubernetes.default.svc.cluster.local ${DNS_CACHE_ADDRESS}`;
    const { agnhost: image } = testedRelease().images;
    const container = { name: 'client', image, command: ['/bin/sh', '-c', script], resources: PROBE_RESOURCES };
    const spec = { restartPolicy: 'OnFailure', containers: [container] };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'client' }, spec };
    return read(
      controlPlane,
      `set -e; ${KUBECTL} create -f - > /dev/null <<'END'\n${JSON.stringify(pod)}\nEND
${KUBECTL} wait --for=jsonpath={.status.phase}=Succeeded pod/client --timeout=100s > /dev/null
${KUBECTL} logs client; ${KUBECTL} delete pod client > /dev/null`,
    );
  }

  /** Returns the errors and warnings of `audit`. */
  async function checkSettings(): Promise<readonly string[]> {
    const [controlPlane, worker] = members() as [Machine, Machine];
    const image = `${registry.host.replace(gateway, REGISTRY)}/pause@${registry.digest}`;
    for (const machine of members()) {
      const seen = registry.requests.length;
      await read(machine, `crictl rmi ${image} > /dev/null 2>&1; timeout 30 crictl pull ${image}`);
      expect(registry.requests.length).toBeGreaterThan(seen);
      expect(await read(machine, 'cat /etc/kubernetes/pki/ca.crt')).toBe(readFileSync(state.ca.certificate, 'utf8'));
    }

    const requests = `-n kube-system get pod kube-apiserver-${controlPlane.name} -o jsonpath={..resources.requests}`;
    expect(await read(controlPlane, `${KUBECTL} ${requests}`)).toContain(JSON.stringify(REQUESTS));
    expect(await read(controlPlane, `tr '\\0' '\\n' < /proc/$(pgrep -xo kube-apiserver)/environ`)).toContain('GOGC=80');

    const ofPod = await fromPod(controlPlane);
    expect(/^nameserver (.*)/m.exec(ofPod)?.[1]).toBe(DNS_CACHE_ADDRESS);
    expect(ofPod).toMatch(/^Address: 10\.96\.0\.1$/m);
    const podCa = ofPod.slice(0, ofPod.lastIndexOf('-----') + '-----\n'.length);
    expect(whyUnverified(company, `${controlPlane.address}:6443`, podCa)).toBeUndefined();
    for (const place of [`${controlPlane.address}:6443`, `${worker.address}:10250`])
      expect(whySiblingNotRejected(company, place, state.ca), place).toBeUndefined();

    await mustKubewright(['plan', '--exit-code', '--source', 'go', '-f', file]);
    await mustKubewright(['verify', '-f', file]);
    const { findings } = (await audited(['-f', file])).report;
    return findings.flatMap(({ severity, code }) => (severity === 'notice' ? [] : code));
  }

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    await giveDnsCacheImage(machines);
    const extensions = ['basicConstraints=CA:FALSE', `subjectAltName=DNS:${REGISTRY}`];
    const server = issue(company.folder, 'registry', { issuer: company.sibling, extensions });
    registry = await startRegistry(folder, gateway, {
      key: readFileSync(server.key),
      cert: readFileSync(server.chain),
    });
  });

  afterAll(async () => {
    registry.close();
    await clearLab(LAB);
  });

  it('are in a new cluster', async () => {
    await writeFile({ withKey: true });
    await apply();
    await writeFile();
    expect(await checkSettings()).toEqual([]);
  });

  it('reach a control plane that replaces the first one, without the key', async () => {
    state.controlPlanes = ['cp-1', 'cp-2'];
    await writeFile();
    await apply();
    state.controlPlanes = ['cp-2'];
    await writeFile();
    await apply('--allow', 'remove=cp-1');
    expect(await checkSettings()).toEqual([]);
  });

  it('hold through an upgrade', async () => {
    state.version = '1.36.8';
    await writeFile();
    await apply();
    expect(await checkSettings()).toEqual([]);
  });

  it('hold through a rotation to the next intermediate, which apply does not do', async () => {
    state.ca = company.next;
    await writeFile({ withKey: true });
    expect((await kubewright(['apply', '--yes', '--source', 'go', '-f', file])).stderr).toContain('rotate ca');
    await run('rotate', 'ca', '--allow', `rotate-ca=${LAB.name}`);
    await writeFile();
    expect(await checkSettings()).toEqual([]);
  });

  it('hold through a restore on another control plane, without the key', async () => {
    const [key, identity] = [await generateX25519Identity(), join(folder, 'backup.key')];
    writeFileSync(identity, `${key}\n`, { mode: 0o600 });
    const words = ['--out', folder, '--recipient', await identityToRecipient(key), '--output', 'json'];
    const { path } = JSON.parse((await mustKubewright(['backup', ...words, '-f', file])).stdout) as BackupJson;
    await mustKubewright(['lab', 'cut', '--name', LAB.name, 'cp-2']);
    state.controlPlanes = ['cp-1'];
    await writeFile();
    const allowed = ['restore', 'replace'].flatMap((code) => ['--allow', `${code}=${LAB.name}`]);
    await run('restore', path, '--identity', identity, '--source', 'go', '--dead', 'cp-2', ...allowed);
    expect(await checkSettings()).toEqual([]);
  });
});
