import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { statusSchema, type StatusJson } from '../../contract/status.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { unknown } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { paintFor } from '../../render/paint.ts';
import { renderStatus } from '../../render/status.ts';
import {
  healthyClusterFacts,
  healthyExpected,
  healthyInput,
  withCluster,
  withHost,
} from '../../rules/testing/healthy-snapshot.ts';
import { CommandEnd } from '../journal/command-end.ts';
import { ownerOfThisProcess } from '../locks/lock-owner.ts';
import { outsideAccessOf } from './outside-access.ts';
import { lastRunOf, statusOf } from './status.ts';

const now = new Date('2026-06-01T00:00:00Z');
const run = {
  startedAt: '2026-05-31T23:00:00.000Z',
  command: 'apply',
  result: 'succeeded',
  stepsRun: 28,
  unfinished: [],
  journal: '/state/1.jsonl',
} as const;

/** The status as JSON of the contract. */
function statusWith(snapshot: Snapshot): StatusJson {
  return statusSchema.parse(JSON.parse(JSON.stringify(statusOf(healthyExpected, snapshot, { now, lastRun: run }))));
}

function nodeOf({ nodes }: StatusJson, name: string) {
  return nodes.find((node) => node.name === name);
}

const image = (name: string): string => `kind: Pod\nspec:\n  containers:\n  - image: registry.k8s.io/${name}\n`;
const withImages = withHost('cp-1', (host) => ({
  packages: { haproxy: '2.6.12-1' },
  processes: host.processes.filter(({ name }) => name !== 'kube-scheduler'),
  files: {
    ...host.files,
    '/etc/kubernetes/manifests/kube-apiserver.yaml': {
      type: 'file',
      sha256: '',
      sizeBytes: 1,
      mode: '600',
      owner: 'root:root',
      text: image('kube-apiserver:v1.36.3'),
    },
    '/etc/kubernetes/manifests/etcd.yaml': {
      type: 'file',
      sha256: '',
      sizeBytes: 1,
      mode: '600',
      owner: 'root:root',
      text: image('etcd:3.6.8-0@sha256:ab'),
    },
    '/etc/kubernetes/manifests/kube-scheduler.yaml': {
      type: 'file',
      sha256: '',
      sizeBytes: 1,
      mode: '600',
      owner: 'root:root',
      text: '{',
    },
  },
  certificates: {
    ...host.certificates,
    '/etc/kubernetes/pki/apiserver.crt': {
      ...host.certificates['/etc/kubernetes/pki/ca.crt']!,
      notAfter: '2026-06-11T12:00:00.000Z',
    },
  },
}));

describe('status', () => {
  it('names the holder of the virtual address', () => {
    const linesFor = (snapshot: Snapshot): string => {
      const status = statusWith(snapshot);
      const outside = outsideAccessOf(
        { virtualAddress: '10.0.0.100', external: { host: 'k8s.example.com', port: 443 } },
        snapshot,
      );
      return renderStatus(
        statusSchema.parse({ ...status, endpoint: { ...status.endpoint, ...outside } }),
        paintFor(false),
      );
    };
    const held = withHost('cp-2', ({ addresses }) => ({
      addresses: [...addresses, { interface: 'eth0', address: '10.0.0.100', prefixLength: 32 }],
    }));
    expect(linesFor(held.snapshot)).toContain('\nvirtual IP 10.0.0.100 on cp-2\nexternal name k8s.example.com:443\n');
    expect(linesFor(healthyInput.snapshot)).toContain('virtual IP 10.0.0.100 on no reachable node');
  });

  it('of a whole cluster knows everything', () => {
    const status = statusWith(healthyInput.snapshot);
    expect(status).toMatchObject({
      cluster: 'demo',
      kubernetes: 'v1.36.3',
      via: 'cp-1',
      lastRun: run,
      locks: [],
      working: [],
      unknown: [],
    });
    expect(status.endpoint).toEqual({
      server: 'https://api.demo.kubewright.internal:7443',
      apiServers: ['cp-1', 'cp-2', 'cp-3'],
    });
    expect(status.nodes.map(({ name, ready, reached, inFile }) => [name, ready, reached, inFile])).toEqual(
      ['cp-1', 'cp-2', 'cp-3', 'w-1'].map((name) => [name, true, true, true]),
    );
    expect(status.etcd.map(({ name, leader, healthy }) => [name, leader, healthy])).toEqual([
      ['cp-1', true, true],
      ['cp-2', false, true],
      ['cp-3', false, true],
    ]);
  });

  it.each([
    [{ lacksNetwork: true }, [], 'NotReady, network plugin is not ready  '],
    [{ isSilent: true }, [], 'NotReady, kubelet does not report  '],
    [{ isSilent: true }, ['kubelet'], 'NotReady, kubelet is stopped  '],
  ] as const)('names why a node is not Ready: %o, stopped: %o', (seen, stopped: readonly string[], words) => {
    const nodes = {
      ...healthyClusterFacts.nodes,
      'w-1': { ...healthyClusterFacts.nodes['w-1']!, isReady: false, ...seen },
    };
    const { hosts } = withHost('w-1', ({ processes }) => ({
      processes: processes.filter(({ name }) => !stopped.includes(name)),
    })).snapshot;
    expect(renderStatus(statusWith({ ...withCluster({ nodes }).snapshot, hosts }), paintFor(false))).toContain(words);
  });

  it('calls a machine slow that is connected and has not answered', () => {
    const { snapshot } = healthyInput;
    const status = statusWith({
      ...snapshot,
      hosts: { ...snapshot.hosts, [toHostId('w-1')]: { state: 'unknown', code: 'slow', why: 'no answer within 8 s' } },
    });
    expect(nodeOf(status, 'w-1')).toMatchObject({ ready: true, reached: false, slow: true });
    expect(renderStatus(status, paintFor(false))).toContain('Ready, machine slow');
  });

  it('says how to continue a killed run while its lock still exists, but not while the run is alive', () => {
    const shown = (owner: string): string => {
      const lock = {
        token: 1,
        runId: 'r',
        owner,
        since: '2026-05-31T23:59:00.000Z',
        expires: '2026-06-01T00:00:20.000Z',
        isHeld: true,
      };
      const status = statusOf(healthyExpected, withHost('cp-1', () => ({ lock })).snapshot, {
        now,
        lastRun: { ...run, result: null },
      });
      return renderStatus(statusSchema.parse(status), paintFor(false));
    };
    const killed = shown(ownerOfThisProcess().replace(/\d+$/, `${spawnSync('true').pid}`));
    expect(killed).toContain('to continue, run kubewright apply');
    expect(killed).toContain('which has ended. The lock expires at 2026-06-01T00:00:20.000Z');
    expect(shown(ownerOfThisProcess())).toContain(`locked: cp-1 by ${ownerOfThisProcess()}, since`);
    expect(shown(ownerOfThisProcess())).not.toContain('to continue');
  });

  it('tells what runs in which version, and which certificate expires first', () => {
    const node = nodeOf(statusWith(withImages.snapshot), 'cp-1');
    expect(node?.components).toEqual([
      { name: 'kube-apiserver', version: 'v1.36.3', running: true },
      { name: 'kube-controller-manager', running: true },
      { name: 'kube-scheduler', running: false },
      { name: 'etcd', version: '3.6.8-0', running: true },
      { name: 'kubelet', version: 'v1.36.3', running: true },
      { name: 'containerd', running: true },
      { name: 'api-proxy', version: '2.6.12-1', running: true },
    ]);
    expect(node?.firstToExpire).toEqual({
      path: '/etc/kubernetes/pki/apiserver.crt',
      notAfter: '2026-06-11T12:00:00.000Z',
      daysLeft: 10,
    });
  });

  it('of a cluster with a machine off says what it could not see, and what the API knows of it all the same', () => {
    const hosts = {
      ...healthyInput.snapshot.hosts,
      [toHostId('cp-2')]: { state: 'unreachable', why: 'no route to 10.0.0.12' } as const,
    };
    const nodes = {
      ...healthyClusterFacts.nodes,
      'cp-2': { ...healthyClusterFacts.nodes['cp-2']!, isReady: false, runtimeVersion: 'containerd://2.3.3' },
    };
    const status = statusWith({ ...withCluster({ nodes }).snapshot, hosts });
    expect(status.unknown).toEqual([{ node: 'cp-2', what: 'the machine', why: 'no route to 10.0.0.12' }]);
    expect(nodeOf(status, 'cp-2')).toMatchObject({ ready: false, reached: false, firstToExpire: null });
    expect(nodeOf(status, 'cp-2')?.components).toEqual([
      { name: 'kubelet', version: 'v1.36.3', running: null },
      { name: 'containerd', version: '2.3.3', running: null },
      { name: 'api-proxy', running: null },
    ]);
    expect(nodeOf(status, 'cp-1')).toMatchObject({ ready: true, reached: true });
  });

  it('without an answer of any control plane still tells of the machines', () => {
    const status = statusWith({ ...healthyInput.snapshot, cluster: unknown('no control plane answered') });
    expect(status).toMatchObject({
      kubernetes: null,
      via: null,
      etcd: [],
      unknown: [{ what: 'nodes and etcd members', why: 'no control plane answered' }],
    });
    expect(nodeOf(status, 'cp-1')).toMatchObject({ ready: null, reached: true, firstToExpire: { daysLeft: 214 } });
  });

  it('has nodes that are not in the file, members that are not seen, locks and scripts at work', () => {
    const stranger = { ...healthyClusterFacts.nodes['w-1']!, name: 'w-9', internalIPs: ['10.0.0.99'] };
    const cluster = withCluster({
      nodes: { ...healthyClusterFacts.nodes, 'w-9': stranger },
      etcdMembers: unknown('context deadline exceeded'),
      apiEndpoints: ['10.0.0.1', '10.9.9.9'],
    });
    const lock = {
      token: 3,
      runId: 'r',
      owner: 'ops@desk pid 7',
      since: '2026-05-31T23:59:00Z',
      expires: '2026-06-01T00:00:20Z',
      isHeld: true,
    };
    const { hosts } = withHost('cp-1', () => ({
      lock,
      runs: [{ runId: 'r', stepId: 'cp-1/init', token: 3, state: 'running' }],
    })).snapshot;
    const status = statusWith({ ...cluster.snapshot, hosts });
    expect(nodeOf(status, 'w-9')).toMatchObject({
      role: 'worker',
      address: '10.0.0.99',
      inFile: false,
      ready: true,
      reached: false,
    });
    expect(status.endpoint.apiServers).toEqual(['10.9.9.9', 'cp-1']);
    expect(status.locks).toEqual([
      { node: 'cp-1', owner: lock.owner, runId: 'r', since: lock.since, expires: lock.expires },
    ]);
    expect(status.working).toEqual([{ node: 'cp-1', step: 'cp-1/init' }]);
    expect(status.unknown).toEqual([{ what: 'etcd members', why: 'context deadline exceeded' }]);
  });

  it('tells of no lock that was given back', () => {
    const lock = { token: 3, runId: 'r', owner: 'ops@desk pid 7', since: '', expires: '', isHeld: false };
    expect(statusWith(withHost('cp-1', () => ({ lock })).snapshot).locks).toEqual([]);
  });
});

describe('in words', () => {
  const words = (status: StatusJson): string => renderStatus(status, paintFor(false));

  it('an API server that runs, but has left the service', () => {
    const status = statusWith(withImages.snapshot);
    expect(words({ ...status, endpoint: { ...status.endpoint, apiServers: ['cp-1', 'cp-3'] } })).toContain(
      'API servers: cp-1, cp-3 (running, but not in service: cp-2)\n',
    );
  });

  it('a whole cluster', () => {
    expect(words(statusWith(withImages.snapshot))).toMatchInlineSnapshot(`
      "cluster demo at 2026-06-01T00:00:00.000Z: Kubernetes v1.36.3, reported by cp-1
      endpoint https://api.demo.kubewright.internal:7443; API servers: cp-1, cp-2, cp-3

      NODE  ROLE           STATE  ADDRESS    NEXT CERTIFICATE TO EXPIRE
      cp-1  control-plane  Ready  10.0.0.1   10 days only, apiserver.crt
      cp-2  control-plane  Ready  10.0.0.12  214 days, apiserver.crt
      cp-3  control-plane  Ready  10.0.0.13  214 days, apiserver.crt
      w-1   worker         Ready  10.0.0.21  214 days, ca.crt

      NODE  API SERVER  CONTROLLERS  SCHEDULER  ETCD     KUBELET  CONTAINERD  API PROXY
      cp-1  v1.36.3     ?            -          3.6.8-0  v1.36.3  ?           2.6.12-1
      cp-2  ?           ?            ?          ?        v1.36.3  ?           ?
      cp-3  ?           ?            ?          ?        v1.36.3  ?           ?
      w-1                                                v1.36.3  ?           ?

      ETCD MEMBER  ID  ROLE      HEALTHY  DATABASE  FRAGMENTED
      cp-1         a0  leader    yes
      cp-2         a1  follower  yes
      cp-3         a2  follower  yes

      snapshots of etcd: last good one 12h ago on cp-1, 5.0 MB; cp-1 has 7, cp-2 has 7, cp-3 has 7

      last run: apply succeeded, started 1h ago, 28 steps; /state/1.jsonl
      "
    `);
  });

  const stateOf = (status: StatusJson, name: string): string =>
    words(status)
      .split('\n')
      .find((line) => line.startsWith(name))
      ?.replace(/^\S+ +\S+ +(.*?) {2,}.*$/, '$1') ?? '';

  it('says what is wrong with a node that is Ready', () => {
    const worker = { ...healthyClusterFacts.nodes['w-1']!, isCordoned: true, pressures: ['DiskPressure'] } as const;
    const { cluster } = withCluster({ nodes: { ...healthyClusterFacts.nodes, 'w-1': worker } }).snapshot;
    const { hosts } = withHost('w-1', ({ processes }) => ({
      processes: processes.filter(({ name }) => name !== 'containerd'),
    })).snapshot;
    const status = statusWith({ hosts, cluster });
    expect(nodeOf(status, 'w-1')).toMatchObject({ schedulable: false, conditions: ['DiskPressure'] });
    expect(stateOf(status, 'w-1')).toBe('Ready, SchedulingDisabled, DiskPressure, containerd is stopped');
    expect(stateOf(status, 'cp-2')).toBe('Ready');
  });

  it('takes no node for missing while the API does not answer', () => {
    const starting = statusWith({ ...healthyInput.snapshot, cluster: unknown('connection refused') });
    expect(words(starting)).toContain('the API does not answer yet');
    expect(stateOf(starting, 'w-1')).toBe('unknown');
    const off = Object.fromEntries(Object.keys(healthyInput.snapshot.hosts).map((name) => [name, unknown('no route')]));
    expect(words(statusWith({ hosts: off, cluster: unknown('no route') }))).toContain('the API does not answer\n');
  });

  it('a last run whose journal cannot be read is not taken for none', () => {
    const directory = mkdtempSync(join(tmpdir(), 'status-'));
    expect(lastRunOf(directory)).toEqual({ lastRun: null });
    writeFileSync(join(directory, '1.jsonl'), 'spoilt\n');
    const seen = statusSchema.parse(statusOf(healthyExpected, healthyInput.snapshot, { now, ...lastRunOf(directory) }));
    rmSync(directory, { recursive: true });
    expect(seen).toMatchObject({ lastRun: null, unknown: [] });
    expect(words(seen)).toContain(
      `\nlast run: unknown: the journals in ${directory} cannot be read: the first record of 1.jsonl is incomplete\n`,
    );
  });

  it('a last run has not succeeded before its checks have ended', () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'status-'));
    const [journal, end] = [join(directory.path, '1.jsonl'), new CommandEnd()];
    const events = [
      { type: 'run.started', command: 'apply', steps: 1 },
      { type: 'step.started', step: 'a', title: 'a' },
      { type: 'step.finished', step: 'a', title: 'a', durationMs: 5 },
      { type: 'run.finished', result: 'succeeded', stepsRun: 1, durationMs: 5 },
    ];
    writeFileSync(
      journal,
      events.map((event, at) => `${JSON.stringify({ seq: at + 1, time: now, ...event })}\n`).join(''),
    );
    end.follow(journal);
    expect(lastRunOf(directory.path).lastRun).toMatchObject({ result: null });
    end.succeed();
    expect(lastRunOf(directory.path).lastRun).toMatchObject({ result: 'succeeded' });
  });

  it('a cluster that was hardly seen', () => {
    const hosts = {
      ...healthyInput.snapshot.hosts,
      [toHostId('cp-2')]: { state: 'unreachable', why: 'no route to 10.0.0.12' } as const,
    };
    expect(
      words({
        ...statusWith({ hosts, cluster: unknown('no control plane answered') }),
        lastRun: { ...run, result: null, stepsRun: null, unfinished: ['cp-2/join'] },
      }),
    ).toMatchInlineSnapshot(`
        "cluster demo at 2026-06-01T00:00:00.000Z: the API does not answer yet
        endpoint https://api.demo.kubewright.internal:7443

        NODE  ROLE           STATE                         ADDRESS    NEXT CERTIFICATE TO EXPIRE
        cp-1  control-plane  unknown                       10.0.0.1   214 days, apiserver.crt
        cp-2  control-plane  unknown, machine unreachable  10.0.0.12
        cp-3  control-plane  unknown                       10.0.0.13  214 days, apiserver.crt
        w-1   worker         unknown                       10.0.0.21  214 days, ca.crt

        NODE  API SERVER  CONTROLLERS  SCHEDULER  ETCD  KUBELET  CONTAINERD  API PROXY
        cp-1  ?           ?            ?          ?     ?        ?           ?
        cp-2                                            ?        ?           ?
        cp-3  ?           ?            ?          ?     ?        ?           ?
        w-1                                             ?        ?           ?

        snapshots of etcd: last good one 12h ago on cp-1, 5.0 MB; cp-1 has 7, cp-3 has 7

        last run: apply not finished, started 1h ago; /state/1.jsonl
          started and not finished: cp-2/join
          to continue, run kubewright apply

        could not be checked
          cp-2: the machine: no route to 10.0.0.12
          nodes and etcd members: no control plane answered
        "
      `);
  });

  it('says of a machine that is back after its node was removed that it is to be wiped', () => {
    const host = healthyInput.snapshot.hosts[toHostId('cp-2')];
    if (host?.state !== 'known') throw new Error('cp-2 is not known');
    const returned = [{ name: 'cp-9', address: '10.0.0.19', host: host.value }];
    const status = statusOf(healthyExpected, healthyInput.snapshot, { now, lastRun: run, returned });
    expect(statusSchema.parse(JSON.parse(JSON.stringify(status))).nodes.at(-1)).toMatchObject({
      name: 'cp-9',
      inFile: false,
      ready: null,
      reached: true,
    });
    expect(renderStatus(status, paintFor(false))).toMatch(
      /cp-9 .*removed, but its machine runs again .*\nwipe the machine of cp-9 with kubewright reset --node cp-9=/,
    );
  });
});

it('says that its own time ran out, and how to wait longer', () => {
  const cluster = unknown('no control plane answered: cp-1 did not report the state of the cluster within 8 s');
  const text = renderStatus(statusWith({ ...healthyInput.snapshot, cluster }), paintFor(false));
  expect(text).toMatch(/^cluster demo at \S+ no answer within 8 s\n[^]*KUBEWRIGHT_TIMEOUT_FACTOR=3/);
});
