// The commands of docs/access.md, and kubewright's admission file, against a real API server.
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { baselineViolations } from '../../src/addons/run/baseline-violations.ts';
import { demoCluster } from '../../src/app/testing/demo-cluster.ts';
import type { FakeVerbs } from '../../src/app/testing/fake-verbs.ts';
import { readingHost } from '../../src/app/testing/reading-host.ts';
import { verbs as realVerbs } from '../../src/app/verbs.ts';
import { runOnBench } from '../../src/cli/testing/cli-bench.ts';
import { plannedWorld } from '../../src/cli/testing/planned-cluster.ts';
import { parseTrouble } from '../../src/facts/diagnosis/parse-trouble.ts';
import { troubleAnswer } from '../../src/facts/diagnosis/testing/trouble-answer.ts';
import { ADMIN_CONF } from '../../src/facts/kubernetes-paths.ts';
import { ALL_FEATURES, featuresOfVersion, type Features } from '../../src/model/features.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { apiServerFiles } from '../../src/planners/files/api-server.ts';
import { findCause } from '../../src/rules/diagnosis/cause-rules.ts';
import { ADMISSION_CONFIG } from '../../src/shell/remote-paths.ts';
import { readRepository, runnableLines } from '../docs/documents.ts';
import { loadedOf } from '../../src/sim/deployment.ts';
import { readOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const PAGE = 'docs/access.md';

function commandsUnder(heading: string): readonly string[] {
  const text = readRepository(PAGE)
    .split(/^## /m)
    .find((section) => section.startsWith(heading))!;
  return runnableLines({ path: PAGE, text }).map(({ line }) => line);
}

const podWith = (spec: object = {}, container: object = {}, metadata: object = {}): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'a', ...metadata },
  spec: { containers: [{ name: 'a', image: 'none', ...container }], ...spec },
});
const OF_KEYS = { nodeName: 'cp-1', volumes: [{ name: 'keys', hostPath: { path: '/etc/kubernetes' } }] };

/** A control plane with these defaults. No controller signs certificates. */
function controlPlaneWith(defaults: Features) {
  const local = new LocalPrograms();
  const server = (): string => `https://127.0.0.1:${local.ports.api}`;
  beforeAll(async () => {
    const admission = apiServerFiles(demoCluster.wide, defaults).find(({ path }) => path === ADMISSION_CONFIG);
    const file = local.root.at('admission.yaml');
    writeFileSync(file, admission?.text ?? '');
    await serveAsControlPlane(local, {
      'allow-privileged': 'true',
      ...(admission && { 'admission-control-config-file': file }),
    });
    local.start('kube-controller-manager', {
      kubeconfig: local.root.at(ADMIN_CONF),
      'secure-port': 0,
      'leader-elect': 'false',
      controllers: 'clusterrole-aggregation-controller,deployment-controller,replicaset-controller',
    });
    await local.waitFor('the role edit', () =>
      local.kubectl('get', 'clusterrole', 'edit', '-o', 'yaml').includes('pods/exec'),
    );
    local.kubectl('create', 'clusterrolebinding', 'a', '--clusterrole=cluster-admin', '--group=kubeadm:cluster-admins');
  });
  afterAll(() => local.remove());

  const onLoopback = (text: string): string =>
    text.replaceAll(/https:\/\/[\d.]+:6443/g, server).replaceAll(demoCluster.wide.endpoint.host, 'kubernetes');
  const host = readingHost('cp-1', (script) => readOn(local, onLoopback(script)));
  const fleet = { fleet: new Map([[toHostId('cp-1'), host]]), reach: () => new Map() };
  const verbs: FakeVerbs = {
    ...plannedWorld().verbs,
    clusterFile: async () => ({ readClusterFile: async () => loadedOf(demoCluster) }),
    kubeconfig: realVerbs.kubeconfig,
    openFleet: async () => ({ openFleet: () => ({ ...fleet, [Symbol.asyncDispose]: async () => undefined }) }),
  };

  async function run(line: string): Promise<void> {
    const [program, ...words] = line.split(' ').map((word) => (word.endsWith('.conf') ? local.root.at(word) : word));
    if (program === 'kubectl') return void local.kubectl(...words);
    const { exitCode, stderr } = await runOnBench(words, { verbs });
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('expires at')]);
    const out = words[words.indexOf('--out') + 1]!;
    writeFileSync(out, onLoopback(readFileSync(out, 'utf8')));
  }

  /** `created`, or the error. */
  function create(object: object, namespace: string, kubeconfig = ADMIN_CONF, dryRun = 'server'): string {
    const file = local.root.at('object.json');
    writeFileSync(file, JSON.stringify(object));
    const words = ['-n', namespace, 'create', `--dry-run=${dryRun}`, '--validate=false', '-f', file];
    try {
      local.kubectl('--kubeconfig', local.root.at(kubeconfig), ...words);
      return 'created';
    } catch (error) {
      return String(error);
    }
  }
  return { local, run, create };
}

function testRecipe({ local, run, create }: ReturnType<typeof controlPlaneWith>): void {
  it('the recipe gives two people a namespace without the keys of a node, and revokes one of them', async () => {
    const recipe = commandsUnder('Give someone limited access');
    for (const line of [...recipe, ...recipe.slice(-2).map((each) => each.replaceAll('alice', 'bob'))]) await run(line);
    const ofBoth = (): readonly string[] => ['alice.conf', 'bob.conf'].map((file) => create(podWith(), 'shop', file));
    expect(ofBoth()).toEqual(['created', 'created']);
    expect(create(podWith(OF_KEYS), 'shop', 'alice.conf')).toContain('violates PodSecurity "baseline');
    expect(create(podWith(), 'kube-system', 'alice.conf')).toContain('User "alice" cannot create');
    const unlabel = ['label', 'namespace', 'shop', 'pod-security.kubernetes.io/enforce-'];
    expect(() => local.kubectl('--kubeconfig', local.root.at('alice.conf'), ...unlabel)).toThrow('cannot patch');

    for (const line of commandsUnder('Revoke access')) await run(line);
    expect(ofBoth()).toEqual([expect.stringContaining('User "alice" cannot create'), 'created']);
  });
}

describe('an older or adopted cluster', () => {
  const cluster = controlPlaneWith(featuresOfVersion(11));
  testRecipe(cluster);

  it("admits every pod in other namespaces, with the administrator's new kubeconfig", async () => {
    await cluster.run('kubewright kubeconfig --out own.conf');
    expect(cluster.create(podWith(OF_KEYS), 'default', 'own.conf')).toBe('created');
    const keyIn = (path: string) =>
      /client-key-data: (\S+)/.exec(readFileSync(cluster.local.root.at(path), 'utf8'))![1];
    expect(keyIn('own.conf')).not.toBe(keyIn(ADMIN_CONF));
  });
});

describe('a new cluster', () => {
  const cluster = controlPlaneWith(ALL_FEATURES);
  const { local, create } = cluster;
  testRecipe(cluster);

  it('admits a pod with access to its node only in kube-system, and in a namespace with the label', () => {
    local.kubectl('create', 'namespace', 'agents');
    const answers = (): readonly string[] => ['kube-system', 'agents'].map((name) => create(podWith(OF_KEYS), name));
    expect(answers()).toEqual(['created', expect.stringContaining('violates PodSecurity "baseline')]);
    local.kubectl('label', 'namespace', 'agents', 'pod-security.kubernetes.io/enforce=privileged');
    expect(answers()).toEqual(['created', 'created']);
  });

  const secured = (securityContext: object): object => podWith({}, { securityContext });
  const sysctls = (...names: string[]): object =>
    podWith({ securityContext: { sysctls: names.map((name) => ({ name, value: '1' })) } });
  const profile = (name: string): object =>
    podWith({}, {}, { annotations: { 'container.apparmor.security.beta.kubernetes.io/a': name } });

  it.each([
    podWith(
      { hostNetwork: false, volumes: [{ name: 'a', emptyDir: {} }] },
      { ports: [{ containerPort: 1, hostPort: 0 }] },
    ),
    podWith({ hostPID: true, ...OF_KEYS }, { ports: [{ containerPort: 1, hostPort: 80 }] }),
    podWith({ initContainers: [{ name: 'b', image: 'none', securityContext: { privileged: true } }] }),
    secured({ privileged: false, runAsUser: 0, capabilities: { add: ['CHOWN', 'NET_BIND_SERVICE', 'SYS_CHROOT'] } }),
    secured({ capabilities: { add: ['NET_RAW'] }, seccompProfile: { type: 'Unconfined' } }),
    secured({ seLinuxOptions: { type: 'container_t', level: 's0' }, seccompProfile: { type: 'RuntimeDefault' } }),
    secured({ seLinuxOptions: { type: 'spc_t' }, appArmorProfile: { type: 'Unconfined' } }),
    sysctls('net.ipv4.ip_unprivileged_port_start', 'net.ipv4.tcp_keepalive_time', 'net.ipv4.tcp_wmem'),
    sysctls('net.core.somaxconn'),
    profile('runtime/default'),
    profile('unconfined'),
  ])('the plan finds the reasons of the API server: %j', (pod) => {
    const answer = create(pod, 'default');
    const [, said = ''] = answer.split('violates PodSecurity "baseline:latest": ');
    // The API server copies an annotation of AppArmor into a field, and then counts two profiles.
    const reasons = [...said.matchAll(/(?:^|, )([\w -]+) \([^()]*\)/g)].map(([, reason]) =>
      reason!.replace(/profiles$/, 'profile'),
    );
    expect(baselineViolations(pod).toSorted()).toEqual(reasons.toSorted());
    expect(answer === 'created', answer).toBe(reasons.length === 0);
  });

  it('the wait for an add-on whose pods it rejects says privileged: true', async () => {
    const labels = { app: 'agent' };
    const { spec } = podWith({ hostNetwork: true }) as { spec: object };
    const workload = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'agent', namespace: 'default' };
    const agent = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } };
    const object = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'agent' }, spec: agent };
    expect(create(object, 'default', ADMIN_CONF, 'none')).toBe('created');
    await local.waitFor('the rejection', () => local.kubectl('get', 'events').includes('FailedCreate'));
    const wait = { addon: 'agent', namespace: 'default', deadlineSeconds: 1, workloads: [workload] };
    const { exitCode, output } = await local.run({ kind: 'addon-ready', ...wait });
    const facts = parseTrouble(troubleAnswer({}));
    expect([exitCode, findCause([{ node: 'cp-1', output: output.split('\n'), facts }])]).toMatchObject([
      1,
      { what: expect.stringContaining('host namespaces'), remedy: expect.stringContaining('privileged: true') },
    ]);
  });
});
