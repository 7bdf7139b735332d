import { expect, it } from 'vitest';
import type { NodeFact } from '../../facts/cluster-facts.ts';
import { NODE_LIST } from '../../facts/kubelet-addresses.ts';
import { nodeFact } from '../../facts/testing/fact-arbitraries.ts';
import { foreignObjects } from '../../model/foreign.ts';
import { known } from '../../plan/fact.ts';
import { healthyClusterFacts, healthyPodView, withCluster } from '../testing/healthy-snapshot.ts';
import type { VerifyInput } from './verify-input.ts';
import { verifyFindings } from './verify-rules.ts';

const POLICIES = 'kube-system/DaemonSet/kube-router-netpol';

/** A healthy cluster, and the worker `spot-1`, whose probe pod does not start. */
function withSpot(more: Partial<NodeFact> = {}): VerifyInput {
  const { nodes, configMaps, workloads } = healthyClusterFacts;
  const spot = nodeFact('spot-1', { internalIPs: ['10.0.8.1'], ...more });
  const { desired } = workloads[POLICIES]!;
  const input = withCluster({
    nodes: { ...nodes, 'spot-1': spot },
    configMaps: { ...configMaps, ...foreignObjects({ [NODE_LIST]: { 'own_cp-1': 'true' } }) },
    workloads: {
      ...workloads,
      [POLICIES]: { ...workloads[POLICIES]!, desired: desired + 1, ready: desired + Number(spot.isReady) },
    },
  });
  const pod = { ...healthyPodView.probePods[0]!, node: 'spot-1', isReady: false, obstacle: 'ErrImagePull' };
  return {
    ...input,
    expected: { ...input.expected, otherWorkers: { namePrefix: 'spot-', network: '10.0.8.0/24' } },
    podView: known({ ...healthyPodView, probePods: [...healthyPodView.probePods, pod] }),
  };
}

function reportOf(input: VerifyInput): readonly string[] {
  const { findings, unknown } = verifyFindings(input);
  return [
    ...findings.map(({ severity, code, node }) => `${severity} ${code} ${node}`),
    ...unknown.map(({ why }) => why),
  ];
}

it('names a worker that has vanished, and blames nothing else', () =>
  expect(reportOf(withSpot({ isReady: false, isSilent: true }))).toEqual(['warning node-not-ready spot-1']));

it('checks the pods of a worker that runs, but not after a run', () => {
  expect(reportOf(withSpot())).toEqual(['error pod-not-started spot-1']);
  expect(reportOf({ ...withSpot(), isAfterRun: true })).toEqual([]);
});

it('warns of a worker outside the declared network', () =>
  expect(reportOf(withSpot({ internalIPs: ['10.0.9.1'] }))).toContain('warning node-set spot-1'));
