import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import type { Action } from '../actions/action.ts';
import { kindOf } from '../actions/kinds.ts';
import { FakeRoot } from '../actions/testing/run-compiled.ts';
import { defaultVersion, release } from '../catalogue/catalogue.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KEPT_SETTINGS_NAME } from '../facts/kept-settings.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import { foreignObjects } from '../model/foreign.ts';
import { toHostId } from '../plan/plan.ts';
import { planDeploy } from '../planners/deploy/plan-deploy.ts';
import { clusterOf, plainEntry, type ClusterEntry, type NodeEntry } from '../planners/testing/any-cluster.ts';
import { inputFor } from '../planners/testing/deploy-input.ts';
import { withHost } from '../planners/testing/running.ts';
import { applyOn, loadedOf, planOn, type Command } from './deployment.ts';
import { rotateCaOn, rotateSaKeyOn } from '../operations/keys/testing/simulated-commands.ts';
import { restoreOn } from '../operations/backup/testing/simulated-commands.ts';
import { copyWorld } from './grow-world.ts';
import { SimWorld } from './sim-world.ts';
import { backupOf } from '../operations/backup/testing/backup-of.ts';

vi.setConfig({ testTimeout: 120_000 });

const workers = [2, 3].map((number): NodeEntry => ({
  name: `w-${number}`,
  address: `10.0.0.2${number}`,
  role: 'worker',
  labels: {},
  taints: [],
}));
const entry: ClusterEntry = { ...plainEntry, nodes: [...plainEntry.nodes, ...workers] };
const whole = clusterOf(entry);
const deployed = new SimWorld(whole, new VirtualClock());
await applyOn(deployed, loadedOf(whole));

const running = (): SimWorld => copyWorld(deployed, whole);
const changed = (change: Partial<ClusterEntry>) => loadedOf(clusterOf({ ...entry, ...change }));
const withW1 = (change: Partial<NodeEntry>, rest: Partial<ClusterEntry> = {}) =>
  changed({ ...rest, nodes: entry.nodes.map((node) => (node.name === 'w-1' ? { ...node, ...change } : node)) });
const stepsOf = async (...given: Parameters<typeof planOn>) => (await planOn(...given)).plan.steps;
const kindsOf = (step: { readonly actions: readonly { readonly action: Action }[] } | undefined) =>
  step?.actions.map(({ action }) => action.kind);

describe('settings of kubelets', () => {
  const STATIC = { kubelet: { config: { cpuManagerPolicy: 'static', reservedSystemCPUs: '0' } } };

  it('go to one worker first, whose step fails if it loses pods', async () => {
    const steps = await stepsOf(running(), changed({ kubelet: { maxPods: 50 } }));
    const [first, ...others] = steps.filter(({ id }) => /^w-\d\/kubelet$/.test(id));
    expect(kindsOf(first)).toEqual([
      'attempt-noted',
      'pods-noted',
      'pod-tried',
      'way-back-armed',
      'kubelet-settings',
      'pod-starts',
      'change-kept',
      'pods-kept',
      'attempt-noted',
    ]);
    expect(steps.find(({ id }) => id.endsWith('/kubelet'))).toBe(first);
    const last = steps.findLast(({ id }) => /^cp-\d\/kubelet$/.test(id))?.id;
    expect(others.map(({ needs }) => needs)).toEqual([2, 3].map(() => [{ step: last, when: 'succeeded' }]));
  });

  it('get a drain for another policy, and the state file goes while the kubelet is stopped', async () => {
    const world = running();
    const { planned, outcome } = await applyOn(world, withW1(STATIC));
    const { steps } = planned.plan;
    expect(steps.map(({ id }) => id)).toEqual([
      'w-1/prepare',
      'w-1/drain-for-kubelet',
      'w-1/kubelet',
      'w-1/return-after-kubelet',
      'cluster/end-rollout',
      'cluster/authors',
    ]);
    expect(kindOf(steps[2]!.actions[4]!.action).script().shell).toMatch(
      /systemctl stop kubelet.service\nrm -f \S*cpu_manager_state[^]*kw_rewrite /,
    );
    expect(outcome?.failed).toEqual([]);
    expect(await stepsOf(world, withW1(STATIC))).toEqual([]);
    expect((await stepsOf(world, withW1({}))).map(({ id }) => id)).toContain('w-1/drain-for-kubelet');
  });

  it('uncordon their node before the wait for the add-ons, whose pods may need it', async () => {
    const world = running();
    await applyOn(world, changed({ metricsServer: false }));
    const steps = await stepsOf(world, withW1(STATIC));
    expect(steps.find(({ id }) => id === 'cluster/ready')?.needs).toContainEqual({
      step: 'w-1/return-after-kubelet',
      when: 'succeeded',
    });
  });

  it(
    'get that drain before the upgrade of their node, ' + 'which would start the new kubelet with the old state file',
    async () => {
      const world = running();
      world.until = 'w-3';
      await applyOn(world, changed({ version: '1.36.77' }));
      world.until = undefined;
      const { plan } = await planOn(world, withW1(STATIC, { version: '1.36.77', kubelet: { maxPods: 50 } }));
      const settings = plan.steps.find(({ id }) => id === 'w-1/kubelet')?.actions[4]
        ?.action as Action<'kubelet-settings'>;
      expect(settings.states).toEqual(['cpu_manager_state']);
      expect(parse(plan.texts[settings.content.text]!)).toMatchObject(STATIC.kubelet.config);
      expect(plan.texts[settings.content.text]).not.toContain('maxPods');
      expect(kindsOf(plan.steps.find(({ id }) => id === 'w-2/upgrade-kubelet'))?.at(-2)).toBe('pods-kept');
    },
  );
});

it.each<readonly [string, Command, string]>([
  ['pod-tokens', rotateSaKeyOn, 'pod-tokens'],
  ['trust-new-ca', rotateCaOn, 'kubelet-cas'],
])(
  'the step %s of a rotation restarts one worker first, and fails if it loses pods',
  async (name, command, restart) => {
    const { planned } = await command(running(), loadedOf(whole), { onRecord: ({ operator }) => operator.kill() });
    const steps = planned.plan.steps.filter(({ id }) => id.endsWith(`/${name}`));
    expect(steps.map((step) => kindsOf(step)?.slice(-3))).toEqual(
      whole.nodes.map(() => ['pods-noted', restart, 'pods-kept']),
    );
    expect(steps.slice(-3).map(({ needs }) => needs)).toEqual(
      ['cp-3', 'w-1', 'w-1'].map((node) => [{ step: `${node}/${name}`, when: 'succeeded' }]),
    );
  },
);

describe('a component of a control plane', () => {
  const path = manifestPath('kube-scheduler');

  it('does not change while a copy of its manifest is next to it, and every plan names the copy', async () => {
    const world = running();
    world.machine('cp-2').write(`${path}.bak`, '{ apiVersion: v1, kind: Pod, metadata: { name: kube-scheduler } }');
    await expect(planOn(world, changed({ scheduler: { extraArgs: { v: '2' } } }))).rejects.toMatchObject({
      details: [expect.stringMatching(/cp-2.*kube-scheduler.yaml.bak/)],
    });
    expect(await stepsOf(world, loadedOf(whole))).toEqual([]);
    expect(world.said.join('\n')).toContain('is a second manifest of kube-scheduler');
  });

  it('is in the plan if its process has other flags than its manifest', async () => {
    const { snapshot } = await planOn(running(), loadedOf(whole));
    const stale = withHost(snapshot, 'cp-2', ({ processes }) => ({
      processes: processes.map((each) =>
        each.name === 'kube-scheduler' ? { ...each, args: each.args.slice(0, -1) } : each,
      ),
    }));
    expect(
      kindsOf(planDeploy(inputFor(whole, stale)).plan.steps.find(({ id }) => id === 'cp-2/kube-scheduler')),
    ).toEqual(['component-running']);
  });
});

it(
  'a plugin that kubeadm does not know stops an upgrade before the first change, ' + 'and kubeadm gets the exception',
  async () => {
    const world = running();
    const Corefile =
      `${world.cluster!.configMaps['kube-system/coredns']!['Corefile']}blocked.example:53 {\n` +
      '    template ANY ANY {\n        rcode NXDOMAIN\n    }\n}\n';
    const ignores = async (version: string) => {
      const { plan, consentsNeeded } = await planOn(world, changed({ version }));
      return [consentsNeeded, Object.values(plan.texts).some((text) => text.includes('- CoreDNSUnsupportedPlugins'))];
    };
    expect(await ignores('1.37.2')).toEqual([[], false]);
    world.cluster!.configMaps = {
      ...world.cluster!.configMaps,
      ...foreignObjects({ 'kube-system/coredns': { Corefile } }),
    };
    expect(await ignores('1.36.77')).toEqual([[], false]);
    expect(await ignores('1.37.2')).toEqual([[{ code: 'kubeadm-check' }], true]);
    expect(world.said.join('\n')).toContain('CoreDNSUnsupportedPlugins: the Corefile has the plugin template');
  },
);

describe('labels and taints that others have set', () => {
  const dedicated = { key: 'dedicated', value: 'db', effect: 'PreferNoSchedule' };

  it('come back after a rejoin, also in a later run, and the file has precedence', async () => {
    const world = running();
    const labels = { 'kubernetes.io/hostname': 'w-1', disk: 'ssd', rack: 'old', '$(hostile)': 'x' };
    world.cluster!.put({
      ...world.cluster!.nodes['w-1']!,
      labels,
      taints: [dedicated, { key: 'node.kubernetes.io/unreachable', value: '', effect: 'NoExecute' }],
    });
    world.machines.set(toHostId('db-1'), world.machine('w-1'));
    const steps = await stepsOf(world, withW1({ name: 'db-1', labels: { rack: 'new' } }));
    expect(steps.slice(1).every(({ needs }) => needs.some(({ step }) => step === 'cluster/keep-labels'))).toBe(true);
    expect(steps.find(({ id }) => id === 'db-1/labels-back')?.why).toBe(
      'still to do: give db-1 back: label disk=ssd, taint dedicated=db:PreferNoSchedule',
    );

    const later = running();
    later.cluster!.configMaps = {
      ...later.cluster!.configMaps,
      ...foreignObjects({
        [KEPT_SETTINGS_NAME]: { 'w-1': JSON.stringify({ labels: { disk: 'ssd' }, taints: [dedicated] }) },
      }),
    };
    await applyOn(later, loadedOf(whole));
    expect(later.cluster?.nodes['w-1']).toMatchObject({ labels: { disk: 'ssd' }, taints: [dedicated] });
    expect(later.cluster?.configMaps[KEPT_SETTINGS_NAME]).toEqual({});
  });

  it('come back after a restore', async () => {
    const restoringOf = backupOf(
      deployed,
      loadedOf(whole),
      new Map([['w-1', { labels: { disk: 'ssd' }, taints: [dedicated] }]]),
    );
    const world = new SimWorld(whole, new VirtualClock());
    world.countOnFrom(deployed);
    world.backup = running().cluster;
    await restoreOn(restoringOf)(world, loadedOf(whole));
    expect(world.cluster?.nodes['w-1']).toMatchObject({ labels: { disk: 'ssd' }, taints: [dedicated] });
  });
});

it.each<readonly [string, boolean]>([
  ['gives the CoreDNS of the backup the image of the release', true],
  ['goes on if the backup has no CoreDNS', false],
])('a restore %s', async (_what, hasDns) => {
  const world = new SimWorld(whole, new VirtualClock());
  const { planned } = await restoreOn(backupOf(deployed, loadedOf(whole)))(world, loadedOf(whole), {
    onRecord: ({ operator }) => operator.kill(),
  });
  const init = planned.plan.steps
    .flatMap(({ actions }) => actions)
    .filter(({ action }) => action.kind === 'kubeadm-init');
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  root.moves('/etc/kubernetes', '/run/kubewright');
  root.standIn('cp');
  root.standIn('kubeadm');
  root.standIn(
    'kubectl',
    `case "$*" in *' get deployment/coredns '*) ${hasDns ? 'echo deployment.apps/coredns' : ':'} ;; esac`,
  );
  expect(root.run(init).exitCode).toBe(0);
  const changes = root.calls().flatMap((call) => /kubeadm init|set image .*/.exec(call) ?? []);
  expect(changes).toEqual([
    'kubeadm init',
    'kubeadm init',
    ...(hasDns ? [`set image deployment/coredns coredns=${release(defaultVersion).images.coredns}`] : []),
  ]);
});
