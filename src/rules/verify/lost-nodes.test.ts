import { expect, it } from 'vitest';
import { plainLists } from '../../parts/testing/plain-parts.ts';
import { known } from '../../plan/fact.ts';
import { withMember, withNode } from '../testing/broken-inputs.ts';
import {
  healthyClusterFacts,
  healthyInput,
  healthyPodView,
  healthyReach,
  withCluster,
} from '../testing/healthy-snapshot.ts';
import { withoutSymptoms } from './without-symptoms.ts';
import type { VerifyInput } from './verify-input.ts';
import { verifyFindings, verifyPlaces } from './verify-rules.ts';

const OFF = { state: 'unreachable', why: 'No route to host' } as const;
const factsOf = ({ snapshot: { cluster } }: VerifyInput) =>
  cluster.state === 'known' ? cluster.value : healthyClusterFacts;

/** What the other nodes report while cp-2 has no power. */
function withoutPower(readyReplicas = 1): VerifyInput {
  const { workloads, apiEndpoints } = healthyClusterFacts;
  const [dns, policies] = ['kube-system/Deployment/coredns', 'kube-system/DaemonSet/kube-router-netpol'];
  const input = withCluster({
    nodes: factsOf(withNode('cp-2', { isReady: false, isSilent: true })).nodes,
    etcdMembers: factsOf(withMember('cp-2', { isHealthy: false })).etcdMembers,
    apiEndpoints: apiEndpoints.filter((_address, index) => index !== 1),
    workloads: {
      ...workloads,
      [dns]: { ...workloads[dns]!, ready: readyReplicas, podNodes: ['cp-2', 'w-1'] },
      [policies]: { ...workloads[policies]!, ready: 3 },
    },
  });
  const reach = known({
    apis: { ...healthyReach.apis, 'cp-2': known({ isReady: false, detail: 'Failed to connect' }) },
    proxy: known({
      answers: true as const,
      upstreams: ['cp-1', 'cp-2', 'cp-3'].map((name) => ({
        name,
        status: name === 'cp-2' ? 'DOWN' : 'UP',
        check: 'L7OK',
      })),
    }),
  });
  return {
    ...input,
    reach: { 'cp-1': reach, 'cp-2': OFF, 'cp-3': reach, 'w-1': reach },
    snapshot: { ...input.snapshot, hosts: { ...input.snapshot.hosts, ['cp-2' as never]: OFF } },
  };
}

const codesOf = (input: VerifyInput): readonly string[] =>
  [...new Set(verifyFindings(input).findings.map(({ code }) => code))].sort();

it('a control plane without power is one finding, with both ways out', () =>
  expect(verifyFindings(withoutPower()).findings).toMatchObject([
    {
      code: 'node-not-ready',
      node: 'cp-2',
      evidence: [
        'its kubelet has stopped reporting',
        'its etcd member does not answer, and 2 of 3 members are healthy. One more failure stops all writes',
      ],
      fix: expect.stringMatching(/^start the machine.*node remove --dead cp-2$/) as string,
    },
  ]));

it('the API server is the cause if the machine answers', () => {
  const input = withoutPower();
  const codes = codesOf({ ...input, snapshot: { ...input.snapshot, hosts: healthyInput.snapshot.hosts } });
  expect(codes).toEqual(['api-not-ready', 'etcd-health', 'network-policies', 'replicas-spread']);
});

it('a machine that refuses sudo is not lost', () => {
  const input = withoutPower();
  const hosts = { ...input.snapshot.hosts, ['cp-2' as never]: { ...OFF, code: 'sudo-refused' } };
  expect(codesOf({ ...input, snapshot: { ...input.snapshot, hosts } })).toContain('etcd-health');
});

it('an alarm of etcd does not hide a lost machine', () => {
  const results = [
    { code: 'etcd-alarm', findings: [{ code: 'etcd-alarm' }], unknown: [] },
    {
      code: 'node-not-ready',
      findings: ['cp-2', 'w-1'].map((node) => ({ code: 'node-not-ready', node })),
      unknown: [],
    },
  ];
  expect(
    withoutSymptoms(results as never, verifyPlaces, { lost: ['cp-2'] }).flatMap(({ findings }) => findings),
  ).toEqual([{ code: 'etcd-alarm' }, { code: 'node-not-ready', node: 'cp-2' }]);
});

it('a lost machine does not explain a replica that is not ready elsewhere', () =>
  expect(codesOf(withoutPower(0))).toEqual(['node-not-ready', 'replicas-spread']));

it.each([{ isReady: false }, { isCordoned: true }, { pressures: ['DiskPressure'] }] as const)(
  'the fix for a node with %j has its name',
  (state) =>
    expect(verifyFindings(withNode('w-1', state)).findings.map(({ fix }) => fix)).toEqual([
      expect.stringMatching(/kubectl (describe node|uncordon) w-1\b/),
    ]),
);

it('a node without its network plugin gets the command that installs it again', () =>
  expect(
    verifyFindings(withNode('w-1', { isReady: false, lacksNetwork: true })).findings.map(({ fix }) => fix),
  ).toEqual([expect.stringContaining('kubectl -n kube-flannel delete pod --field-selector spec.nodeName=w-1')]));

it('a cluster that waits for the network plugin of its user has only that finding', () => {
  const pending = { annotations: {}, desired: 2, ready: 0, isRolledOut: false, podNodes: [] };
  const nodes = Object.fromEntries(
    Object.entries(healthyClusterFacts.nodes).map(([name, node]) => [
      name,
      { ...node, isReady: false, lacksNetwork: true as const },
    ]),
  );
  const input = withCluster({
    nodes,
    workloads: { 'kube-system/Deployment/coredns': pending, 'kube-system/Deployment/metrics-server': pending },
  });
  const podView = known({ ...healthyPodView, metrics: known({ nodes: [], complaint: 'Metrics API not available' }) });
  const { findings } = verifyFindings({ ...input, podView, parts: plainLists({ plugin: 'none' }) });
  expect(findings.map(({ code, node, fix }) => [code, node, fix])).toEqual(
    Object.keys(nodes).map((node) => [
      'node-not-ready',
      node,
      'install your network plugin, or read the log of its pod on the node',
    ]),
  );
});
