import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DNS_CACHE_ADDRESS, DNS_CACHE_LINK, DNS_CACHE_NAME } from '../../../src/model/dns-cache.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { NODE_CACHE } from '../../lab-support/adoption/dns-cache.ts';
import { giveDnsCacheImage } from '../../lab-support/dns-cache-image.ts';
import { testedRelease } from '../../lab-support/kubeadm/install-machine.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { longestPause } from '../../lab-support/lives/lookups.ts';
import { read, readLines } from '../../lab-support/on-machine.ts';
import { PROBE_RESOURCES } from '../../lab-support/probe-pods.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwdnscache', subnet: '10.88.153.0/24', controlPlanes: 1, workers: 1 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const SERVICE = '10.96.0.10';
const MOST_PAUSE_SECONDS = 5;
const LOGS = '/opt/lookups';

/** Asks only the pod's first name server, so that the second one hides nothing. A lookup that hangs delays no other. */
const lookUp = (
  name: string,
): string => `while read -r key server; do [ "$key" != nameserver ] || break; done < /etc/resolv.conf
look_up() {
  answer=\`/bin/busybox nslookup -type=a kubernetes.default.svc.cluster.local "$server"\`
  case "$answer " in *'Address: 10.96.0.1'[!0-9]*) echo "$EPOCHREALTIME $server" >> ${LOGS}/${name} ;; esac
}
while :; do (look_up &); sleep 1; done`;

function clientOn({ name: nodeName }: Machine, name: string): object {
  const container = {
    name,
    image: testedRelease().images.agnhost,
    command: ['/bin/sh', '-c', lookUp(name)],
    resources: PROBE_RESOURCES,
    volumeMounts: [{ name: 'logs', mountPath: LOGS }],
  };
  const volumes = [{ name: 'logs', hostPath: { path: LOGS, type: 'DirectoryOrCreate' } }];
  const spec = { nodeName, terminationGracePeriodSeconds: 1, containers: [container], volumes };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: `${name}-${nodeName}`, labels: { client: name } }, spec };
}

if (NODE_CACHE === '')
  console.warn('the test of the DNS cache needs the binary node-cache in KUBEWRIGHT_TEST_NODE_CACHE');

describe.skipIf(NODE_CACHE === '')('spec.dns.cache on a running cluster', () => {
  const file = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[];
  let resolvers: readonly string[];

  const kubectl = (words: string): Promise<string> => read(machines[0]!, `${KUBECTL} ${words}`);
  const onEach = (script: string) => Promise.all(machines.map((machine) => read(machine, script)));
  const caches = () => kubectl(`-n kube-system get daemonset,configmap ${DNS_CACHE_NAME} --ignore-not-found -o name`);

  async function apply(cache: boolean, ...flags: readonly string[]): Promise<string> {
    await writeClusterFile(LAB.name, file, {}, { dns: { cache }, addons: { metricsServer: { enabled: false } } });
    const { stdout, stderr } = await mustKubewright(['apply', '--yes', ...flags, '--source', 'go', '-f', file]);
    return `${stdout}${stderr}`;
  }

  async function expectNoSteps(): Promise<void> {
    const { stdout } = await mustKubewright(['plan', '-o', 'json', '-f', file]);
    expect(JSON.parse(stdout)).toMatchObject({ steps: [] });
  }

  /** Waits for one more lookup of these pods. This server has answered all since their start, without a long pause. */
  async function expectLookups(name: string, server: string): Promise<void> {
    const sinceMs = Date.now();
    for (const machine of machines) {
      const look = async () => {
        const lines = (await readLines(machine, `cat ${LOGS}/${name} || :`)).map((line) => line.split(' '));
        return Number(lines.at(-1)?.[0]) * 1000 > sinceMs ? lines : undefined;
      };
      const what = `a lookup of the pod ${name}-${machine.name}`;
      const lookups = await pollUntil(look, { what, deadlineMs: 120_000, everyMs: 500 });
      const pause = longestPause(
        lookups.map(([seconds]) => Number(seconds) * 1000),
        0,
        false,
      );
      console.log(`${name}-${machine.name}: ${lookups.length} lookups, the longest pause was ${pause} s`);
      expect([...new Set(lookups.map(([, asked]) => asked))]).toEqual([server]);
      expect(pause, what).toBeLessThanOrEqual(MOST_PAUSE_SECONDS);
    }
  }

  async function startClients(name: string, server: string): Promise<void> {
    const list = { apiVersion: 'v1', kind: 'List', items: machines.map((machine) => clientOn(machine, name)) };
    await kubectl(`create -f - <<'END'\n${JSON.stringify(list)}\nEND`);
    await expectLookups(name, server);
  }

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    await giveDnsCacheImage(machines);
    await apply(false, '--no-verify');
    resolvers = await onEach('cat /etc/resolv.conf');
    // The clients write to a folder of their node.
    await kubectl('label namespace default pod-security.kubernetes.io/enforce=privileged');
    await startClients('before', SERVICE);
  });
  afterAll(() => clearLab(LAB));

  it('on: new pods use the cache, and verify passes', async () => {
    await apply(true);
    await startClients('cached', DNS_CACHE_ADDRESS);
    await expectLookups('before', SERVICE);
    await expectNoSteps();
    expect(await onEach('cat /etc/resolv.conf')).toEqual(resolvers);
    for (const rules of await onEach('iptables-save')) expect(rules).toContain('NodeLocal DNS Cache');
  });

  it('off: it stays for the pods that have its address', async () => {
    expect(await apply(false, '--no-verify')).toContain('its address: default/cached-cp-1, default/cached-w-1.');
    await startClients('after', SERVICE);
    await expectNoSteps();
    expect(await caches()).toContain('daemonset');
    await expectLookups('cached', DNS_CACHE_ADDRESS);
  });

  it('off: the next run after their end removes it from the nodes', async () => {
    await kubectl('delete pods -l client=cached');
    await apply(false, '--no-verify');
    expect(await caches()).toBe('');
    const traces = `{ ip address; iptables-save; pgrep -lx node-cache; } |
grep -E '${DNS_CACHE_LINK}|${DNS_CACHE_ADDRESS}|node-cache' || :`;
    await expect.poll(() => onEach(traces), { timeout: 60_000, interval: 1000 }).toEqual(['', '']);
    await expectLookups('before', SERVICE);
    await expectLookups('after', SERVICE);
    await expectNoSteps();
  });
});
