import { stringify } from 'yaml';
import { minorOf, minors } from '../../catalogue/catalogue.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Host } from '../../hosts/host.ts';
import { toHostId } from '../../plan/plan.ts';
import { configurationOf, type FoundConfiguration } from '../plan/checks/read-cluster-settings.ts';
import { isClusterName } from '../../spec/value-forms.ts';
import { plainVersion } from '../../util/plain-version.ts';
import { openNamedHosts, type NamedAccess, type NamedHost } from '../../app/fleet/open-named-hosts.ts';
import { readCluster } from '../../app/look/observe-fleet.ts';
import { parseRange } from '../../model/ranges.ts';
import { sha256 } from '../../util/sha256.ts';

const DIGEST_DIGITS = 6;

/**
 * The text of a cluster file with the nodes that one control plane lists. All of them get its login.
 * The check of an adoption completes it, and proves that each machine is the node that it should be.
 */
export async function fileFromHost(
  host: NamedHost,
  access: Omit<NamedAccess, 'sudoPassword'>,
  signal: AbortSignal,
): Promise<string> {
  await using open = openNamedHosts([host], access, signal);
  return await fileFromMachine(open.reach.given[0], host, access, signal);
}

/** The same for a machine that is open already. */
export async function fileFromMachine(
  machine: Host | undefined,
  host: NamedHost,
  access: Omit<NamedAccess, 'sudoPassword'>,
  signal: AbortSignal,
): Promise<string> {
  const seen = machine && (await readCluster(toHostId(host.address), machine, signal));
  if (seen?.state !== 'known')
    throw new AppError(
      seen?.state === 'unreachable' ? 'host-unreachable' : 'cluster-unreachable',
      `${host.address} does not answer for a cluster: ${seen?.why ?? ''}`,
      {
        hint: 'name a control plane with --host',
      },
    );
  const version = plainVersion(seen.value.version);
  if (minorOf(version) === undefined)
    throw new AppError('refused', `the cluster has Kubernetes ${version}, which kubewright does not support`, {
      changed: 'nothing',
      hint: `adopt takes ${minors.map(({ minor }) => minor).join(', ')}. Upgrade an older cluster with the tool that made it`,
    });
  const held = configurationOf({ facts: seen.value });
  const name = (held?.clusterName ?? '').toLowerCase().replaceAll(/[._]/g, '-');
  const nodes = Object.values(seen.value.nodes).map((node) => ({
    name: node.name,
    role: node.isControlPlane ? 'control-plane' : 'worker',
    address: node.internalIPs[0] ?? '',
  }));
  // The ranges come now, because the default ones might contain the nodes.
  const ranges = held && ipv4RangesOf(held);
  const spec = {
    kubernetes: { version },
    ssh: { user: host.user, ...access },
    network: { plugin: 'none', ...ranges },
    nodes,
  };
  return stringify({
    apiVersion: 'kubewright.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: isOwnName(name) ? name : `cluster-${sha256(seen.value.uid).slice(0, DIGEST_DIGITS)}` },
    spec,
  });
}

/**
 * Clusters with one name share their journal and their secrets on the workstation.
 * Most clusters have the default name of Kubespray or kubeadm.
 */
const isOwnName = (name: string): boolean => isClusterName(name) && !['cluster-local', 'kubernetes'].includes(name);

function ipv4RangesOf({ networking }: FoundConfiguration): object {
  const [podCIDR = ''] = networking.podSubnet.split(',');
  const [serviceCIDR] = networking.serviceSubnet.split(',');
  return parseRange(podCIDR) === undefined ? {} : { podCIDR, serviceCIDR };
}
