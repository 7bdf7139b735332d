import { describe, expect, it, vi } from 'vitest';
import { withAdviceOf } from '../app/deploy/advise-from-plan.ts';
import { reportJson } from '../contract/report.ts';
import { DamagedCluster } from './testing/damaged-cluster.ts';
import type { ClusterEntry } from '../planners/testing/any-cluster.ts';
import { KUBELET_CLIENT_CERTIFICATE, manifestPath } from '../facts/kubernetes-paths.ts';
import { edits } from './testing/edits.ts';
import { asidePath } from './testing/sim-inspection.ts';
import { ScriptFailed } from './work.ts';
import { mergePatch } from '../planners/settings/merge-patch.ts';

vi.setConfig({ testTimeout: 120_000 });

const PLANES = ['cp-1', 'cp-2', 'cp-3'];
const KUBELET = 'kubelet.service';
const labelling =
  (name: string) =>
  (entry: ClusterEntry): ClusterEntry => ({
    ...entry,
    nodes: entry.nodes.map((node) => (node.name === name ? { ...node, labels: { disk: 'fast' } } : node)),
  });
const labelOn = ({ world }: DamagedCluster, name: string) => world.cluster!.nodes[name]!.labels['disk'];

describe('etcd data that was moved away, while the kubelet is stopped', () => {
  function moved(names: readonly string[]) {
    const ill = new DamagedCluster();
    for (const name of names) {
      ill.world.machine(name).stop(KUBELET);
      ill.world.machine(name).etcdMemberId = undefined;
    }
    return ill;
  }

  it.each([[PLANES], [['cp-1']]])('is reported first, and nothing starts: %j', async (names) => {
    const ill = moved(names);
    const [cause] = await ill.causes();
    expect(cause!.title).toBe('etcd has no data on cp-1');
    expect(cause!.fix).toMatch(/moved.*not mounted/);
    expect(cause!.command).toBeUndefined();
    expect(await ill.apply()).toMatchObject({ exitCode: 4, done: [] });
    expect(names.filter((name) => ill.world.machine(name).isRunning(KUBELET))).toEqual([]);
  });
});

it('an etcd member that somebody has removed is reported, while other changes arrive', async () => {
  const ill = new DamagedCluster(labelling('w-1'));
  const cluster = ill.world.cluster!;
  cluster.members = cluster.members.filter(({ name }) => name !== 'cp-3');
  ill.world.machine('cp-3').etcdMemberId = undefined;
  expect(await ill.apply()).toMatchObject({ exitCode: 4, next: 'kubewright apply --allow rebuild=cp-3' });
  expect([labelOn(ill, 'w-1'), cluster.members.length]).toEqual(['fast', 2]);
});

describe('a Corefile with a zone of the user', () => {
  const COREFILE = ['kube-system/coredns', 'Corefile'] as const;
  const ERROR = "/etc/coredns/Corefile:2 - Error during parsing: Unknown directive 'hots'";
  const CRASHED = 'False|coredns-b-b|w-1|CrashLoopBackOff|Error';

  function withZone(line: string, pod: string, edit = labelling('cp-2')) {
    const ill = new DamagedCluster(edit);
    ill.setEntry(...COREFILE, `corp.example:53 {\n  ${line}\n}\n${ill.entry(...COREFILE)}`);
    ill.answers = (_node, sections) => {
      if (!ill.entry(...COREFILE).includes('corp.example')) return sections;
      const workloads = sections['workloads']?.replace(/("name":"coredns".*?"readyReplicas":)1/, '$10') ?? '';
      return { ...sections, workloads, 'workload.0': `${pod}\n${ERROR}` };
    };
    return ill;
  }

  it('stays despite a typo, while other changes arrive', async () => {
    const ill = withZone('hots', CRASHED);
    expect((await ill.causes())[0]!.evidence).toContain('line 2 of Corefile is: hots');
    expect(await ill.apply()).toMatchObject({ exitCode: 4, next: 'kubewright apply --allow repair=coredns' });
    expect(ill.entry(...COREFILE)).toContain('corp.example');
    expect(labelOn(ill, 'cp-2')).toBe('fast');
  });

  it('is replaced with --allow, by a plan that shows the diff and the place of the copy', async () => {
    const ill = withZone('hots', CRASHED);
    const { exitCode, plans } = await ill.apply(['repair=coredns']);
    const [action] = plans[0]!.steps[0]!.actions;
    expect(action!.file!.before).toContain('corp.example');
    expect(action!.title).toContain('/var/lib/kubewright/kept/damaged-');
    expect(ill.entry(...COREFILE)).not.toContain('corp.example');
    expect(exitCode).toBe(0);
  });

  it('is in no plan if it has a password', async () => {
    const { json } = await withZone('password hunter2\n  hots', CRASHED).plan('repair=coredns');
    expect(json.isRepair).toBe(true);
    expect(JSON.stringify(json)).not.toContain('hunter2');
  });

  it('is not rewritten by an upgrade', async () => {
    const ill = withZone('hots', CRASHED, (entry) => ({ ...entry, version: '1.36.8' }));
    const { exitCode, plans } = await ill.apply();
    expect(JSON.stringify(plans.map(({ steps }) => steps))).not.toMatch(/(kubeadm|addons)-upgraded/);
    expect(exitCode).toBe(4);
  });

  it.each(['False|coredns-b-b|||', CRASHED])('is no damage if only an old error rejects it: %s', async (pod) => {
    expect((await withZone('hosts', pod).causes()).map(({ code }) => code)).not.toContain('object-damaged');
  });
});

describe('a reviewed plan that only repairs', () => {
  const BINDING = 'clusterrolebinding/kubeadm:get-nodes';

  it('fails while other steps are left', async () => {
    const ill = new DamagedCluster(labelling('w-1'));
    ill.objects.delete(BINDING);
    const { exitCode, error } = await ill.apply([], (await ill.plan()).json);
    expect([exitCode, ill.objects.has(BINDING), labelOn(ill, 'w-1')]).toEqual([5, true, undefined]);
    expect(error!.message).toContain('need a new plan');
    expect((await ill.apply([], (await ill.plan()).json)).exitCode).toBe(0);
    expect(labelOn(ill, 'w-1')).toBe('fast');
  });

  it('succeeds if nothing is left', async () => {
    const ill = new DamagedCluster();
    ill.objects.delete(BINDING);
    expect(await ill.apply([], (await ill.plan()).json)).toMatchObject({ exitCode: 0, done: ['cluster/repair'] });
  });
});

describe('a reviewed plan with the repair of a worker', () => {
  const HUNG = { of: 'containerd.service', state: 'hung' } as const;

  function hung(edit: (entry: ClusterEntry) => ClusterEntry, curedBy: 'restart' | 'rebuild' = 'rebuild') {
    const ill = new DamagedCluster(edit);
    ill.fail('w-1', { ...HUNG, curedBy });
    return ill;
  }

  it('brings the other changes although the repair keeps failing', async () => {
    const ill = hung(labelling('w-2'));
    const { json, refused } = await ill.plan();
    const ends = [await ill.apply([], json), await ill.apply([], (await ill.plan()).json)];
    expect([labelOn(ill, 'w-2'), ...ends.map(({ exitCode }) => exitCode)]).toEqual(['fast', 4, 4]);
    expect(ends[0]!.next).toBe('kubewright apply --allow rebuild=w-1');
    expect([json.steps[0]!.id, json.isRepair, refused]).toEqual(['w-1/repair', undefined, []]);
  });

  it.each([
    ['a kubelet setting', 'w-3/kubelet'],
    ['a worker joins', 'w-8/join'],
    ['a patch release', 'w-3/upgrade-kubelet'],
  ] as const)('shows and brings %s', async (name, step) => {
    const ill = hung(edits[name].file);
    const { json } = await ill.plan();
    const { done } = await ill.apply([], json);
    expect(done).toContain(step);
    expect(json.steps.map(({ id }) => id)).toEqual(expect.arrayContaining([...done]));
  });

  it('is the plan for which verify advises apply', async () => {
    const ill = hung(labelling('w-2'));
    const report = reportJson(await ill.causes(), []);
    expect(withAdviceOf(await ill.plan(), report).next?.command).toBe('kubewright apply');
  });

  it('succeeds with all changes if the repair does', async () => {
    const ill = hung(labelling('w-2'), 'restart');
    const { exitCode } = await ill.apply([], (await ill.plan()).json);
    expect([exitCode, labelOn(ill, 'w-2')]).toEqual([0, 'fast']);
  });

  it('runs no change that came after the review', async () => {
    const ill = hung(labelling('w-3'));
    const { exitCode } = await ill.apply([], (await hung(labelling('w-2')).plan()).json);
    expect([exitCode, labelOn(ill, 'w-3')]).toEqual([5, undefined]);
  });

  it('has only the repair if the other changes are rejected', async () => {
    expect(
      (await hung((entry) => ({ ...entry, version: '1.35.12', extraArgs: { 'event-ttl': '2h' } })).plan()).json
        .isRepair,
    ).toBe(true);
  });

  it.each([
    '/usr/local/bin/runc',
    '/etc/kubernetes/kubelet.conf',
    '/var/lib/kubelet/config.yaml',
    '/etc/kubernetes/pki/ca.crt',
  ])('has only the repair if the only difference is a lost %s', async (path) => {
    const ill = new DamagedCluster();
    ill.world.machine('w-1').remove(path);
    const { json } = await ill.plan();
    expect(json.isRepair, json.steps.map(({ id }) => id).join()).toBe(true);
  });
});

describe('a worker whose kubelet systemd does not start', () => {
  const REFUSED = { of: KUBELET, state: 'refused', error: 'ConditionPathExists=/x' } as const;

  it("is skipped with systemd's reason, and the label of another node arrives", async () => {
    const ill = new DamagedCluster(labelling('cp-2'));
    ill.fail('w-1', REFUSED);
    const { exitCode, next } = await ill.apply();
    expect([exitCode, labelOn(ill, 'cp-2')]).toEqual([4, 'fast']);
    expect(next).toContain('systemd does not start kubelet: ConditionPathExists=/x');
  });

  it.each([
    ['a kubelet setting', ['w-2/kubelet', 'w-3/kubelet', 'cp-3/kubelet']],
    ['an HTTP proxy', ['w-2/prepare', 'w-3/prepare', 'cp-3/prepare']],
    ['a worker joins', ['w-8/join']],
    ['a control plane joins', ['cp-8/join']],
    ['a patch release', ['w-2/upgrade-kubelet', 'w-3/upgrade-kubelet']],
  ] as const)('does not block %s', async (name, steps) => {
    const ill = new DamagedCluster(edits[name].file);
    ill.fail('w-1', REFUSED);
    const worker = ill.world.machine('w-1');
    const start = worker.start.bind(worker);
    worker.start = (unit) => {
      if (unit === KUBELET) throw new ScriptFailed(REFUSED.error);
      start(unit);
    };
    const { exitCode, done, error } = await ill.apply();
    expect(error).toBeUndefined();
    expect(done).toEqual(expect.arrayContaining([...steps]));
    expect(exitCode).not.toBe(0);
  });

  it('is not repaired while it is on hold', async () => {
    const ill = new DamagedCluster((entry) => ({
      ...entry,
      nodes: entry.nodes.map((node) => ({ ...node, hold: node.name === 'w-1' })),
    }));
    ill.world.machine('w-1').stop(KUBELET);
    expect(await ill.apply(['repair=w-1'])).toMatchObject({ exitCode: 0, done: [] });
  });
});

describe('a quarantined worker', () => {
  const BINDING = 'clusterrolebinding/kubeadm:node-autoapprove-bootstrap';

  it.each(['cordoned', 'disabled'])('gets no certificate without --allow, if it is %s', async (how) => {
    const ill = new DamagedCluster(edits['a kubelet setting'].file);
    const [worker, cluster] = [ill.world.machine('w-1'), ill.world.cluster!];
    if (how === 'cordoned') cluster.put({ ...cluster.nodes['w-1']!, isCordoned: true });
    else worker.enable(KUBELET, false);
    worker.stop(KUBELET);
    worker.remove(KUBELET_CLIENT_CERTIFICATE);
    ill.objects.delete(BINDING);
    const state = () => [worker.has(KUBELET_CLIENT_CERTIFICATE), worker.isRunning(KUBELET), ill.objects.has(BINDING)];
    expect(await ill.apply()).toMatchObject({ exitCode: 4, next: 'kubewright apply --allow repair=w-1' });
    expect(state()).toEqual([false, false, false]);
    const { next } = await ill.apply(['repair=w-1']);
    expect(state()).toEqual([true, true, false]);
    expect(await ill.apply([next!.split(' ').at(-1)!])).toMatchObject({ exitCode: 0 });
  });
});

describe('kube-proxy', () => {
  it('stays parked, and a reviewed plan still brings other changes', async () => {
    const ill = new DamagedCluster(labelling('w-1'));
    ill.parkKubeProxy();
    const { next } = await ill.apply(['repair=kube-proxy'], (await ill.plan()).json);
    expect([next, labelOn(ill, 'w-1')]).toEqual(['kubewright apply --allow repair=kube-proxy', 'fast']);
    expect((await ill.plan()).consentsNeeded).toEqual([{ code: 'repair', node: 'kube-proxy' }]);
    expect(ill.isKubeProxyParked).toBe(true);
    await ill.apply(['repair=kube-proxy']);
    expect(ill.isKubeProxyParked).toBe(false);
  });

  it.each([
    ['lb.example.com', []],
    ['10.0.0.11', ['kubewright apply --allow repair=kube-proxy']],
  ])('may use a load balancer, but not one node: %s', async (host, commands) => {
    const ill = new DamagedCluster();
    const entry = ['kube-system/kube-proxy', 'kubeconfig.conf'] as const;
    ill.setEntry(...entry, ill.entry(...entry).replace(/https:[^"\s]+/, `https://${host}:6443`));
    expect((await ill.causes()).map(({ command }) => command)).toEqual(commands);
  });
});

describe('control planes that a person has stopped', () => {
  it('start by themselves as a minority, and as a majority with one --allow', async () => {
    const ill = new DamagedCluster();
    ill.world.machine('cp-1').stop(KUBELET);
    expect(await ill.apply()).toMatchObject({ exitCode: 0, done: ['cp-1/repair'] });
    for (const name of PLANES) ill.world.machine(name).stop(KUBELET);
    expect(await ill.apply()).toMatchObject({ exitCode: 4, done: [] });
    expect(await ill.apply([`repair=${ill.world.name}`])).toMatchObject({ exitCode: 0 });
  });

  it.each([
    [true, 4],
    [false, 0],
  ])('get a lost manifest again, but not one that was moved aside (%s)', async (isMoved, exitCode) => {
    const ill = new DamagedCluster();
    const [machine, path] = [ill.world.machine('cp-2'), manifestPath('kube-scheduler')];
    if (isMoved) machine.write(asidePath('kube-scheduler'), machine.text(path));
    machine.remove(path);
    expect(await ill.apply()).toMatchObject({ exitCode });
    expect(machine.has(path)).toBe(!isMoved);
  });
});

it.each([true, false])('lost manifests get no pending edit without --allow (with a copy: %s)', async (hasCopy) => {
  const ill = new DamagedCluster(edits['a flag of the API server'].file);
  for (const name of PLANES)
    ill.world
      .machine(name)
      .remove(manifestPath('kube-apiserver'), ...(hasCopy ? [] : ['/etc/kubewright/applied.json']));
  const { json, consentsNeeded } = await ill.plan();
  expect(JSON.stringify(json.texts).includes('event-ttl')).toBe(!hasCopy);
  expect(consentsNeeded).toEqual(hasCopy ? [] : [{ code: 'repair', node: ill.world.name }]);
  expect((await ill.apply()).exitCode).toBe(hasCopy ? 0 : 4);
});

it('a node with a disabled kubelet and without its Node object comes back only with --allow', async () => {
  const ill = new DamagedCluster();
  const [worker, { 'w-1': _gone, ...nodes }] = [ill.world.machine('w-1'), ill.world.cluster!.nodes];
  worker.stop(KUBELET);
  worker.enable(KUBELET, false);
  ill.world.cluster!.nodes = nodes;
  expect(await ill.apply()).toMatchObject({ exitCode: 4, done: [], next: 'kubewright apply --allow repair=w-1' });
  expect(await ill.apply(['repair=w-1'])).toMatchObject({ exitCode: 0 });
  expect(ill.world.isReady('w-1')).toBe(true);
});

it('control planes without manifests and data count for the stopped majority', async () => {
  const ill = new DamagedCluster();
  for (const name of PLANES) ill.world.machine(name).stop(KUBELET);
  for (const machine of ['cp-1', 'cp-2'].map((name) => ill.world.machine(name))) {
    machine.remove(...machine.paths('/etc/kubernetes/manifests/'));
    machine.etcdMemberId = undefined;
  }
  expect((await ill.apply()).next).toContain('was the data moved');
  expect(ill.world.machine('cp-3').isRunning(KUBELET)).toBe(false);
});

it('an APIService gets the port back that the API server had filled in', async () => {
  const [ill, name] = [new DamagedCluster(), 'apiservice/v1beta1.metrics.k8s.io'];
  const edit = { spec: { service: { port: 444 } }, status: { conditions: [{ status: 'False' }] } };
  ill.objects.set(name, mergePatch({ ...ill.world.cluster!.objects[name] }, edit));
  expect(await ill.causes()).toMatchObject([
    { command: 'kubewright apply', evidence: [expect.stringContaining('port is 444, and should be 443')] },
  ]);
});

it('verify looks again at a failed check that a missing binding cannot explain', async () => {
  const ill = new DamagedCluster();
  ill.objects.delete('clusterrolebinding/kubeadm:get-nodes');
  ill.answers = (node, sections) => (node === 'cp-2' ? { ...sections, processes: '' } : sections);
  const codes = (await ill.verify()).findings.map(({ code }) => code);
  expect(codes[0]).toBe('object-damaged');
  expect(ill.world.said).toContain('inspecting the machines again, because a check failed');
});

it('an upgrade keeps a binding for joins deleted', async () => {
  const name = 'clusterrolebinding/kubeadm:node-autoapprove-bootstrap';
  const ill = new DamagedCluster(edits['a patch release'].file);
  ill.objects.delete(name);
  expect((await ill.apply()).done).toEqual(expect.arrayContaining(['cp-1/upgrade', 'w-3/upgrade-kubelet']));
  expect(ill.objects.has(name)).toBe(false);
});

it('an upgrade passes a worker whose repair is withheld', async () => {
  const ill = new DamagedCluster(edits['a patch release'].file);
  ill.world.machine('w-1').enable(KUBELET, false);
  ill.world.machine('w-1').stop(KUBELET);
  ill.world.machine('w-1').remove(KUBELET_CLIENT_CERTIFICATE);
  const { exitCode, done } = await ill.apply();
  expect([exitCode, done.filter((id) => /^w-.\/upgrade-kubelet/.test(id))]).toEqual([
    4,
    ['w-2/upgrade-kubelet', 'w-3/upgrade-kubelet'],
  ]);
});
