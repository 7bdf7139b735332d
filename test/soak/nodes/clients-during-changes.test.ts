import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { editNodes } from '../../../src/spec/edit/edit-nodes.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { secondsToApiServerEnd, watchApiServerEnd } from '../../lab-support/api-server-end.ts';
import {
  reportOfClient,
  startWritingClient,
  type ClientFailure,
  type ClientReport,
} from '../../lab-support/cluster-client.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { isOfStop, nodesInStep } from '../../lab-support/explained-failures.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { mentionsOf } from '../../lab-support/mentions.ts';
import { machineOfInit } from '../../lab-support/node-of-init.ts';
import { cachedKubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { complaintsOf, eventsOf } from '../../lab-support/run-events.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { addSecondAddress } from '../../lab-support/second-address.ts';
import { CLIENT_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

const QUIET_MS = 180_000;
/** Time after a change, for problems that only new connections show. */
const AFTERWARDS_MS = 20_000;
const SPARE = 'cp-4';
/** The first requests may come before the proxies know the service. */
const WARM_UP_REQUESTS = 100;
/**
 * In these steps, a control plane hands over the leadership of etcd, stops its API server,
 * and leaves the service `kubernetes`.
 */
const STOPS = /^cp-\d+\/(retire|leave-etcd)$/;
const KINDS = ['dns', 'http', 'api', 'write'] as const;

interface ClusterFile {
  readonly spec: {
    readonly nodes: readonly { readonly name: string; readonly address: string; readonly role: string }[];
  };
}

const inWords = ({ kind, atMs, tookMs, error, course = [] }: ClientFailure): string =>
  `${new Date(atMs).toISOString()} ${kind}, ${tookMs} ms: ${error} (${course.join(', ')})`;

/** Prints the requests and failures of each kind between two reports. Returns the failures. */
function failuresBetween(before: ClientReport, after: ClientReport): readonly ClientFailure[] {
  const failures = after.failures.slice(before.failures.length);
  const counts = KINDS.map(
    (kind) =>
      `${kind}: ${failures.filter((failure) => failure.kind === kind).length} ` +
      `of ${(after.counts[kind] ?? 0) - (before.counts[kind] ?? 0)} failed`,
  );
  console.log([counts.join(', '), ...failures.map(inWords)].join('\n'));
  return failures;
}

/** Lets the client continue for a while. */
async function goOn(forMs: number): Promise<void> {
  const untilMs = Date.now() + forMs;
  await pollUntil(async () => (Date.now() >= untilMs ? true : undefined), {
    what: 'the end of the time',
    deadlineMs: 2 * forMs,
    everyMs: 1000,
  });
}

/**
 * A client in a pod asks for a name, an HTTP service and the API ten times a second, each over a new connection.
 * It also writes three times a second.
 */
describe('clients of a cluster whose nodes change', () => {
  const directory = scratchDirectory();
  const clusterFile = join(directory, 'cluster.yaml');
  let machines: readonly Machine[] = [];
  let operator: OperatorKubectl;
  let init: Machine;
  const nodes = (): readonly Machine[] => machines.filter((machine) => machine !== init);
  const edit = (...edits: Parameters<typeof editNodes>[1]): void => {
    const result = editNodes(readFileSync(clusterFile, 'utf8'), edits);
    if (!result.ok) throw new Error(result.why);
    writeFileSync(clusterFile, result.text);
  };

  /** Problems of the cluster, and steps that are left to do. */
  const complaints = async (): Promise<readonly string[]> => [
    ...complaintsOf('verify', await kubewright(['verify', '-f', clusterFile])),
    ...complaintsOf('audit', await kubewright(['audit', '-f', clusterFile])),
    ...complaintsOf('plan', await kubewright(['plan', '-f', clusterFile, '--exit-code'])),
  ];
  /**
   * Applies the file with these `--allow` flags. Returns the failed requests that are not permitted. Reads of the API
   * may fail on the control plane that stops, and writes on any while one stops.
   * `server`: an API server of the cluster after the run.
   */
  const applyServing = async (consents: readonly string[], server = operator.server): Promise<readonly string[]> => {
    const before = await reportOfClient(operator);
    const ended = await kubewright([
      'apply',
      '-f',
      clusterFile,
      '--yes',
      '--no-verify',
      '-o',
      'json',
      ...consents.flatMap((consent) => ['--allow', consent]),
    ]);
    if (ended.exitCode !== 0) throw new Error(complaintsOf('apply', ended).join('\n'));
    const events = eventsOf(ended.stdout);
    const steps = events.flatMap((event) =>
      event.type === 'step.finished'
        ? [`${event.time} ${event.step} ended after ${Math.round(event.durationMs)} ms`]
        : [],
    );
    console.log(`apply with ${consents.join(' ')}: ${ended.seconds.toFixed(1)} s\n${steps.join('\n')}`);
    operator = { ...operator, ...(server !== undefined && { server }) };
    await goOn(AFTERWARDS_MS);
    const after = await reportOfClient(operator);
    const isPermitted = (failure: ClientFailure): boolean =>
      failure.kind === 'write' ? nodesInStep(failure, events, STOPS).length > 0 : isOfStop(failure, events, STOPS);
    const silent = KINDS.filter((kind) => (after.counts[kind] ?? 0) - (before.counts[kind] ?? 0) < ended.seconds).map(
      (kind) => `the client sent too few requests: ${kind}`,
    );
    return [
      ...silent,
      ...failuresBetween(before, after)
        .filter((failure) => !isPermitted(failure))
        .map(inWords),
    ];
  };

  beforeAll(async () => {
    await clearLab(CLIENT_LAB);
    machines = await raiseLab(CLIENT_LAB);
    await writeClusterFile(CLIENT_LAB.name, clusterFile);
    edit({ edit: 'remove', name: SPARE });
    await mustKubewright(['apply', '-f', clusterFile, '--yes']);
    // Its kubeconfig names a control plane that stays.
    const kubeconfig = join(directory, 'kubeconfig');
    await mustKubewright(['kubeconfig', '-f', clusterFile, '--out', kubeconfig]);
    const controlPlanes = machines.filter(({ role, name }) => role === 'control-plane' && name !== SPARE);
    init = await machineOfInit(controlPlanes);
    const stays = controlPlanes.find(({ name }) => name !== init.name)!;
    operator = { program: await cachedKubectl(), kubeconfig, server: `https://${stays.address}:6443` };
    await startWritingClient(
      operator,
      machines.find(({ name }) => name === 'w-1')!,
    );
    const isWarm = async (): Promise<true | undefined> =>
      (await reportOfClient(operator)).counts.http > WARM_UP_REQUESTS ? true : undefined;
    await pollUntil(isWarm, { what: 'requests of the client', deadlineMs: 60_000, everyMs: 2000 });
  });

  afterAll(() => clearLab(CLIENT_LAB));

  it('are served while nothing changes: otherwise this host is too busy and the rest tells nothing', async () => {
    const before = await reportOfClient(operator);
    await goOn(QUIET_MS);
    const after = await reportOfClient(operator);
    expect(failuresBetween(before, after).map(inWords)).toEqual([]);
    for (const kind of KINDS)
      expect(after.counts[kind], kind).toBeGreaterThan(QUIET_MS / (kind === 'write' ? 600 : 200));
  });

  it('are served when one edit removes the node that ran init and adds another', async () => {
    const spare = machines.find(({ name }) => name === SPARE)!;
    edit(
      { edit: 'remove', name: init.name },
      { edit: 'add', node: { name: SPARE, address: spare.address, role: 'control-plane' } },
    );
    await watchApiServerEnd(init);
    expect(await applyServing([`remove=${init.name}`])).toEqual([]);
  });

  it('have lost its API server within 10 s, with default settings', async () => {
    const seconds = await secondsToApiServerEnd(init);
    console.log(`the API server of ${init.name} ended ${seconds.toFixed(1)} s after its manifest was removed`);
    expect(seconds).toBeLessThanOrEqual(10);
  });

  it('then use a cluster in which verify, audit and plan find nothing', async () => {
    expect(await complaints()).toEqual([]);
  });

  it('then use a cluster that mentions the old node only in --initial-cluster, Events and Leases', async () => {
    // The search must find a node that exists, or the rest proves nothing.
    const ofSpare = (await mentionsOf([SPARE], nodes())).join('\n');
    for (const place of [
      'w-1 /etc/kubewright/api-proxy.cfg',
      `${SPARE} /etc/kubernetes/pki/apiserver.crt`,
      `nodes /${SPARE}`,
    ])
      expect(ofSpare).toContain(place);
    expect(await mentionsOf([init.name, init.address], nodes())).toEqual([]);
  });

  it('are served when all control planes get other addresses in one run', async () => {
    const whole = parse(readFileSync(clusterFile, 'utf8')) as ClusterFile;
    const moving = new Map<string, string>();
    for (const { name, role } of whole.spec.nodes)
      if (role === 'control-plane')
        moving.set(name, await addSecondAddress(machines.find((machine) => machine.name === name)!));
    const moved = whole.spec.nodes.map((node) =>
      moving.has(node.name) ? { ...node, address: moving.get(node.name), ssh: { host: node.address } } : node,
    );
    writeFileSync(clusterFile, stringify({ ...whole, spec: { ...whole.spec, nodes: moved } }));
    const consents = [...moving.keys()].map((name) => `rejoin=${name}`);
    expect.soft(await applyServing(consents, `https://${moving.get(SPARE)}:6443`)).toEqual([]);
    const members = await etcdMembers(machines.find(({ name }) => name === SPARE)!);
    expect(members.flatMap(({ peerURLs }) => peerURLs).toSorted()).toEqual(
      [...moving.values()].map((address) => `https://${address}:2380`).toSorted(),
    );
  });

  it('then use a cluster in which verify, audit and plan find nothing again', async () => {
    expect(await complaints()).toEqual([]);
  });

  it('then use a cluster that mentions the old addresses only in --initial-cluster, Events and Leases', async () => {
    const old = machines.filter(({ role }) => role === 'control-plane').map(({ address }) => address);
    expect(await mentionsOf(old, nodes())).toEqual([]);
  });
});
