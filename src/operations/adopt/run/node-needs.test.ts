import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { applyOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { adopted, changeShared, completedFile, fileOf, finishOn, load, NODES, run } from '../testing/adopting.ts';
import { makeForeign } from '../testing/foreign-world.ts';
import { KUBESPRAYS_RESOLVED } from '../../../shell/resolver-shell.ts';

const RESOLVER = '[Resolve]\nDNS=169.254.25.10\n';
const RESERVED = { 'net.ipv4.ip_local_reserved_ports': '30000-32767' };

it("the first worker and a new control plane get what Kubespray's nodes have", async () => {
  const given = await fileOf({ nodes: NODES.slice(0, 1) });
  const before = new SimWorld(given.cluster, new VirtualClock());
  const first = before.machine('cp-1');
  first.facts = { ...first.facts, platform: { ...first.facts.platform, isResolvedActive: true } };
  first.write(KUBESPRAYS_RESOLVED, RESOLVER, { mode: '644' });
  first.set(RESERVED);
  await applyOn(before, given);
  makeForeign(before, given.cluster, 'kubespray');
  const { workloads } = before.cluster!;
  const calico = workloads['kube-system/DaemonSet/calico-node']!;
  const multus = { ...calico, agent: { ...calico.agent!, product: 'multus' as const } };
  before.cluster!.workloads = { ...workloads, 'kube-system/DaemonSet/kube-multus-ds-amd64': multus };
  // With this file, the first DNS pods of a new node would forward to themselves.
  expect((await completedFile(before, given)).text).not.toContain(KUBESPRAYS_RESOLVED);
  changeShared(before, 'forward . /etc/resolv.conf', 'forward . 10.0.0.254');
  const completed = await completedFile(before, given);
  expect([...(await adopted(before, completed)), ...(await run(finishOn, before, completed))]).toEqual([]);

  const file = parse(completed.text) as { spec: { nodes: object[] } };
  file.spec.nodes.push(...NODES.slice(1));
  const grown = await load(stringify(file));
  const world = copyWorld(before, grown.cluster);
  for (const name of ['cp-2', 'cp-3', 'w-1']) world.machine(name).set({ 'net.ipv4.ip_local_reserved_ports': '' });
  expect(await run(applyOn, world, grown)).toEqual([]);
  const worker = world.machine('w-1');
  expect(
    worker
      .paths('/etc/kubewright')
      .map((path) => worker.text(path))
      .join(''),
  ).toContain('bind 127.0.0.1:6443');
  expect(worker.facts.sysctls).toMatchObject(RESERVED);
  expect(worker.file('/opt/cni/bin/macvlan').type).toBe('link');
  expect(worker.text(KUBESPRAYS_RESOLVED)).toBe(RESOLVER);
  const waits = [...world.steps.values()].flatMap(({ actions }) =>
    actions.flatMap(({ action }) =>
      action.kind === 'daemon-pods-ready' && action.node === 'w-1' ? action.workloads : [],
    ),
  );
  expect(waits).toEqual(
    expect.arrayContaining(['calico-node', 'nodelocaldns'].map((name) => `kube-system/DaemonSet/${name}`)),
  );
});
