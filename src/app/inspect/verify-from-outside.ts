import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { API_SERVER_PORT, roles } from '../../model/cluster.ts';
import type { Fact } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';
import { damageProbes } from '../../rules/damage/suspects.ts';
import { controlPlanesOf, type ExpectedCluster } from '../../rules/verify/expected-cluster.ts';
import { nodeSettingsProbes } from '../../rules/machine/settings.ts';
import type { VerifyInput } from '../../rules/verify/verify-input.ts';
import { verifyProbes } from '../../rules/verify/verify-rules.ts';
import { HEAD_START_MS } from '../look/look-at-fleet.ts';
import { observeFleet } from '../look/observe-fleet.ts';
import { observeReach } from '../look/observe-reach.ts';
import { partListsOf } from '../look/part-lists-of.ts';
import { settingChecks } from '../../planners/machine/settings/node-settings.ts';
import type { PodsRequest } from './verify-request.ts';

export type Outside = Pick<
  VerifyInput,
  'expected' | 'reach' | 'parts' | 'settings' | 'snapshot' | 'leftOut' | 'isAfterRun'
>;

interface HostListener {
  readonly onHost?: (hostId: HostId, fact: Fact<HostFacts>) => void;
  readonly onHostsSeen?: () => void;
}

/** Looks at the machines and the cluster, and asks each machine what it reaches of the API. */
export async function observeFromOutside(
  { cluster, fleet, signal, onProgress, leftOut, isAfterRun }: PodsRequest,
  expected: ExpectedCluster,
  { onHost = () => undefined, onHostsSeen }: HostListener = {},
): Promise<Outside> {
  const settings = settingChecks();
  const ofSettings = nodeSettingsProbes(expected, settings);
  const probes = [...roles.flatMap((role) => verifyProbes({ role })), ...ofSettings, ...damageProbes];
  const controlPlanes = controlPlaneIds(expected.nodes);
  const targets = {
    endpointHost: expected.endpoint.host,
    apiPort: API_SERVER_PORT,
    virtualAddress: expected.virtualAddress,
    controlPlanes: controlPlanesOf(expected),
    kubelets: expected.nodes.flatMap(({ name, isHeld }) => (isHeld === true || leftOut.has(name) ? [] : name)),
  };
  const look = { signal, controlPlanes, headStartMs: HEAD_START_MS, onHost, onProgress };
  const [seen, reach] = await Promise.all([
    observeFleet(fleet, probes, look).finally(onHostsSeen),
    observeReach(fleet, targets, signal),
  ]);
  const away = [...leftOut].map(([name, why]) => [name, { state: 'unreachable', why }] as const);
  const snapshot = { ...seen, hosts: { ...seen.hosts, ...Object.fromEntries(away) } };
  return { expected, snapshot, reach, leftOut, isAfterRun, settings, parts: partListsOf(cluster, snapshot) };
}
