import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { eventSchema, type EventJson } from '../../../src/contract/event.ts';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { startRelay } from '../../lab-support/relay.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { FAILING_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';
import { REMEDIES, inflict } from '../../lab-support/unfit-machines.ts';
import { startMirror } from '../../lab-support/upstream-mirror.ts';

/** Rejects every pod, because its service does not exist. */
const WEBHOOK = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: 'old-policy' },
  webhooks: [
    {
      name: 'pods.old-policy.example',
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
      clientConfig: { service: { namespace: 'old-policy', name: 'policy', path: '/' } },
      failurePolicy: 'Fail',
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
    },
  ],
};

type Failure = Extract<EventJson, { readonly type: 'step.failed' }>;

/** Starts apply, and breaks something after preflight, when the run has started. */
async function applyAndBreak(
  words: readonly string[],
  breakIt: () => Promise<void>,
  env: Readonly<Record<string, string>> = {},
): Promise<readonly Failure[]> {
  let broken: Promise<void> | undefined;
  const onLine = (line: string): void => {
    if (line.includes('"run.started"')) broken ??= breakIt();
  };
  const { stdout, stderr, seconds } = await kubewright(['apply', '--yes', '-o', 'json', ...words], { onLine, env });
  expect(broken, `the run did not begin\n${stdout.slice(-3000)}\n${stderr}`).toBeDefined();
  await broken;
  const events = stdout
    .trimEnd()
    .split('\n')
    .map((line) => eventSchema.parse(JSON.parse(line)));
  const failures = events.filter((event) => event.type === 'step.failed');
  console.log(
    [
      `ended after ${seconds.toFixed(0)} s`,
      ...failures.map(
        ({ step, cause, message, hint }) => `${step} [${cause?.code ?? 'unexplained'}]: ${message}\n  next: ${hint}`,
      ),
    ].join('\n'),
  );
  return failures;
}

const messageOf = (failures: readonly Failure[], code: string): string =>
  failures.find(({ cause }) => cause?.code === code)?.message ??
  `no ${code}: ${JSON.stringify(failures, undefined, 1)}`;

describe('what fails while a deployment is at work', () => {
  const directory = scratchDirectory();
  const clusterFile = join(directory, 'cluster.yaml');
  const words = ['-f', clusterFile, '--source', 'go'];
  let machines: readonly Machine[] = [];
  const machine = (name: string): Machine => machines.find((each) => each.name === name)!;

  beforeAll(async () => {
    await clearLab(FAILING_LAB);
    machines = await raiseLab(FAILING_LAB);
  });

  afterAll(() => clearLab(FAILING_LAB));

  it('names a registry mirror that no longer answers', async () => {
    const shelf = join(directory, 'mirror');
    mkdirSync(shelf);
    const gateway = gatewayOf(FAILING_LAB.subnet);
    const mirror = await startMirror(release(defaultVersion), gateway, shelf);
    const relay = await startRelay(gateway, { host: gateway, port: Number(new URL(mirror.url).port) });
    try {
      const at = (host: string): object => ({ mirrors: [`http://${gateway}:${relay.port}/${host}/v2`] });
      const pulled = {
        distribution: { mode: 'pull', mirror: mirror.url },
        registries: { 'registry.k8s.io': at('registry.k8s.io'), 'ghcr.io': at('ghcr.io') },
      };
      await writeClusterFile(FAILING_LAB.name, clusterFile, {}, pulled);
      const env = {
        KUBEWRIGHT_CACHE: join(directory, 'cache'),
        KUBEWRIGHT_UPSTREAM_MIRROR: mirror.url,
        KUBEWRIGHT_UPSTREAM_DIGESTS: mirror.digests,
      };
      const failures = await applyAndBreak(['-f', clusterFile, '--source', 'upstream'], async () => relay.close(), env);
      expect(messageOf(failures, 'registry-silent')).toContain(
        `registry mirror ${gateway}:${relay.port} does not answer`,
      );
    } finally {
      await mirror.close();
      relay.close();
      // The next test uses another source.
      rmSync(join(directory, 'cluster.lock'), { force: true });
      for (const name of ['cache', 'mirror']) rmSync(join(directory, name), { recursive: true, force: true });
    }
  });

  it('names a port that was taken after the check, a full disk and a flag that the kubelet does not know', async () => {
    await writeClusterFile(FAILING_LAB.name, clusterFile);
    const failures = await applyAndBreak(words, async () => {
      await Promise.all([
        inflict(machine('w-1'), 'kubeletPortTaken'),
        inflict(machine('w-2'), 'smallImageDisk'),
        inflict(machine('w-3'), 'oldKubeletFlags'),
      ]);
    });
    expect(messageOf(failures, 'port-taken')).toBe('port 10250 of w-1 is taken by perl (old-agent.service)');
    expect(messageOf(failures, 'disk-full')).toMatch(
      /^the disk at \/var\/lib\/containerd of w-2 (?:is|was) full: .* 50 MiB/,
    );
    expect(messageOf(failures, 'kubelet-flags')).toBe(
      'the kubelet of w-3 does not start: it has no flag --container-runtime, which /etc/default/kubelet sets',
    );
  });

  it('names a webhook that rejects the pods of a new node', async () => {
    await read(machine('w-1'), REMEDIES.kubeletPortTaken);
    await read(machine('w-2'), REMEDIES.smallImageDisk);
    await read(machine('w-3'), REMEDIES.oldKubeletFlags);
    const apply = `kubectl --kubeconfig /etc/kubernetes/admin.conf apply -f - <<'END'\n${JSON.stringify(WEBHOOK)}\nEND`;
    const failures = await applyAndBreak(words, async () => void (await read(machine('cp-1'), apply)));
    expect(messageOf(failures, 'pods-rejected')).toMatch(
      new RegExp(
        String.raw`^webhook pods\.old-policy\.example does not answer, so the API server ` +
          String.raw`rejects the pods of DaemonSet/[\w-]+: service "policy" not found$`,
      ),
    );
  });

  it('is over when a person has done what the errors say', async () => {
    await read(
      machine('cp-1'),
      'kubectl --kubeconfig /etc/kubernetes/admin.conf delete validatingwebhookconfiguration old-policy',
    );
    const { stdout } = await mustKubewright(['apply', '--yes', ...words]);
    expect(stdout).toContain('succeeded: ');
  });
});
