import { simulatedVerbs } from '../../../test/docs/simulated-verbs.ts';
import type { Follower } from '../../../test/lab-support/damage/follow-advice.ts';
import { adviseFromPlan } from '../../app/deploy/advise-from-plan.ts';
import { compareWithFile } from '../../app/deploy/compare-with-file.ts';
import { verifyApplied } from '../../app/deploy/verify-applied.ts';
import type { Fleet } from '../../app/fleet/fleet.ts';
import { verifyCluster } from '../../app/inspect/verify.ts';
import { pollClockOf } from '../../app/run/poll-clock.ts';
import type { FakeVerbs } from '../../app/testing/fake-verbs.ts';
import { runOnBench } from '../../cli/testing/cli-bench.ts';
import { verdictOf, withNext } from '../../contract/report.ts';
import { apiSection } from '../../facts/pod-view/reach-script.ts';
import { encoded } from '../../facts/testing/recorded-answers.ts';
import { topicIn } from '../../facts/testing/topic-in.ts';
import type { Host } from '../../hosts/host.ts';
import { planClusterRecovery } from '../../operations/backup/run/plan-cluster-recovery.ts';
import { planEtcdDefragmentation } from '../../operations/backup/run/plan-etcd-defragmentation.ts';
import { planCertsRenewal } from '../../operations/keys/run/plan-certs-renewal.ts';
import { known } from '../../plan/fact.ts';
import { API_PROXY_UNIT } from '../../planners/files/api-proxy.ts';
import type { PollClock } from '../../util/poll.ts';
import { madeFor } from '../deployment.ts';
import { planWithArtifacts } from '../plan-with-artifacts.ts';
import type { SimMachine } from '../sim-machine.ts';
import { SimOperator } from '../sim-operator.ts';
import { ownEtcdOf } from '../sim-own-etcd.ts';
import type { SimWorld } from '../sim-world.ts';
import type { DamagedCluster } from './damaged-cluster.ts';
import type { SimulatedFile } from './simulated-file.ts';
import { restoreVerbOf } from './simulated-restore.ts';

/** What `reachScript` prints on this machine. The simulated network loses nothing. */
function reachOf(world: SimWorld, machine: SimMachine): string {
  const section = (name: string, output: string | false): readonly (readonly [string, string])[] => [
    [name, output || ''],
    [`${name}.exit`, output ? '0' : '1'],
    [`${name}.error`, output ? '' : 'Connection refused'],
  ];
  const apis = [...world.machines.values()].flatMap((other) =>
    section(apiSection(other.name), world.isServing(other) && 'ok\n200'),
  );
  const upstreams = ownEtcdOf(world, machine).upstreams.map(
    ({ name, isReady }) => `checked,${name},${isReady ? 'UP,L7OK' : 'DOWN,L4CON'}`,
  );
  const statistics = ['# pxname,svname,status,check_status', ...upstreams].join('\n');
  return encoded(Object.fromEntries([...apis, ...section('proxy', machine.isRunning(API_PROXY_UNIT) && statistics)]));
}

function reaching(world: SimWorld, host: Host): Host {
  const read: Host['read'] = async (script, options) => {
    const answer = await host.read(script, options);
    return topicIn(options).id === 'reach' ? reachOf(world, world.machine(host.target.name)) : answer;
  };
  return { ...host, read };
}

/** The simulation has no pods, and only some of the certificates. */
const verify: typeof verifyCluster = async (request) => {
  const { next: _next, ...report } = await verifyCluster({ ...request, withPods: false });
  const unknown = report.unknown.filter(({ what }) => !what.startsWith('certificate in '));
  return withNext(verdictOf({ ...report, unknown }).report);
};

/** Nothing changes by itself after a run, so the checks neither wait nor look again. */
const verifyOnce: typeof verifyApplied = (request) => {
  let nowMs = 0;
  let report: ReturnType<typeof verify> | undefined;
  const clock: PollClock = { now: () => nowMs, delay: async () => void (nowMs += 3_600_000) };
  return verifyApplied(request, { verify: (asked) => (report ??= verify(asked)), clock });
};

function verbsOn(ill: DamagedCluster): FakeVerbs {
  const { world } = ill;
  const { clock } = world;
  return {
    ...simulatedVerbs(world),
    openFleet: async () => ({
      openFleet: ({ nodes }) => {
        const operator = new SimOperator(world);
        const hosts = [...ill.fleetOf(operator)].map(([name, host]) => [name, reaching(world, host)] as const);
        const reach = (wanted: readonly { readonly name: string }[]): Fleet =>
          new Map(hosts.filter(([name]) => wanted.some((each) => each.name === name)));
        return { fleet: reach(nodes), reach, [Symbol.asyncDispose]: async () => operator.kill() };
      },
    }),
    verify: async () => ({ verifyCluster: verify }),
    verifyApplied: async () => ({ verifyApplied: verifyOnce }),
    advice: async () => ({
      compareWithFile,
      adviseFromPlan: (report, file, request) =>
        adviseFromPlan(report, file, request, (_file, context) => planWithArtifacts(file, madeFor, context)),
    }),
    recover: async () => ({
      planClusterRecovery: (file, context) =>
        clock.drive(planClusterRecovery(file, { ...context, clock: pollClockOf(clock) })),
    }),
    defragment: async () => ({ planEtcdDefragmentation }),
    renewCerts: async () => ({ planCertsRenewal }),
  };
}

/** Elsewhere in the simulation, each workload has one pod, which is down with any node. `verify` counts them. */
function countPods(world: SimWorld): void {
  const clusterVia = world.clusterVia.bind(world);
  world.clusterVia = (machine) => {
    const seen = clusterVia(machine);
    if (seen.state !== 'known') return seen;
    const all = Object.keys(seen.value.nodes);
    const up = all.filter((name) => seen.value.nodes[name]?.isReady);
    const ofDaemonSet = { desired: all.length, ready: up.length, podNodes: all };
    const ofDeployment = { desired: 2, ready: Math.min(2, up.length), podNodes: up.slice(0, 2) };
    const workloads = Object.entries(seen.value.workloads).map(([name, workload]) => {
      const pods = name.includes('/DaemonSet/') ? ofDaemonSet : ofDeployment;
      return [name, { ...workload, ...pods, isRolledOut: pods.ready === pods.desired }] as const;
    });
    return known({ ...seen.value, workloads: Object.fromEntries(workloads) });
  };
}

/** The real command line on these machines. Call it before they break, because it takes their snapshot. */
export function kubewrightOn(ill: DamagedCluster, file: SimulatedFile): Follower['run'] {
  countPods(ill.world);
  const lasting = { ...file.verbs(), restore: restoreVerbOf(ill, file.loaded) };
  return async (words) => {
    const beganMs = ill.world.clock.now();
    const ended = await runOnBench(words, { verbs: { ...verbsOn(ill), ...lasting } });
    return { ...ended, seconds: (ill.world.clock.now() - beganMs) / 1000 };
  };
}
