import { canonicalIPv6 } from '../../model/ipv6.ts';
import { isWithinRange } from '../../model/ranges.ts';
import type { WrittenChart, WrittenManifests } from '../addons-schema.ts';
import type { SpecFinding } from '../problem.ts';
import { parseExternal } from '../resolve-endpoint.ts';
import type { Partly, PartlyClusterFile } from '../salvage.ts';
import { placedNodes, type Check } from './check.ts';

/** As in hcloud-cloud-controller-manager, cloud-provider-azure, ccm-linode and vsphere-cpi. */
const CONTROLLER_NAME = /cloud-?(controller|provider)|\b(ccm|cpi)\b/i;

/** `spec.cloudProvider` and its controller come together. */
export const checkCloudController: Check = ({ spec }, { isRefused }) => {
  const key = ['spec', 'cloudProvider'];
  if (isRefused(key)) return [];
  const entries = (['charts', 'manifests'] as const).flatMap((group) =>
    Object.entries<Partly<WrittenChart & WrittenManifests> | undefined>(spec?.addons?.[group] ?? {}).map(
      ([name, written = {}]) => ({ name, written, path: ['spec', 'addons', group, name] }),
    ),
  );
  const marked = entries.filter(({ written }) => written.cloudController === true);
  const isExternal = spec?.cloudProvider !== undefined;
  if (marked.length > 0 && isExternal) return [];
  if (marked.length > 0)
    return marked.map(({ name, path }) => ({
      code: 'cloud-provider-missing',
      path: [...path, 'cloudController'],
      message: `${name} is a cloud controller, but the file has no spec.cloudProvider`,
    }));
  const likely = entries.filter(({ name, written: { cloudController, chart, path, url } }) => {
    const source = (chart ?? path ?? url ?? '').split('/').at(-1);
    return cloudController === undefined && CONTROLLER_NAME.test(`${name} ${source}`);
  });
  if (likely.length === 0 && isExternal)
    return [
      { code: 'cloud-controller-missing', path: key, message: 'no chart and no manifests have cloudController: true' },
    ];
  const lack = isExternal ? 'lacks cloudController: true' : 'the file has no spec.cloudProvider';
  return likely.map(({ name, path }) => ({
    code: 'cloud-controller-unmarked',
    path,
    at: 'key',
    message: `${name} looks like a cloud controller, but ${lack}`,
  }));
};

/** Names and addresses by which nodes and pods reach the API or other services. */
const OF_CLUSTER = /^(kubernetes(\.default)?|localhost|127(\.\d+){3}|::1)$|\.svc(\.|$)|\.kubewright\.internal$/;

/** The CA that signs for kubelets also vouches for the API. Nodes may share a further address, as behind NAT. */
export const checkExtraAddresses: Check = (file) => {
  const nodes = placedNodes(file);
  const owners = new Map(
    nodes.flatMap(({ node }) =>
      [node.name, node.address, node.ipv6Address].map((own = '') => [canonicalIPv6(own), node] as const),
    ),
  );
  return nodes.flatMap(({ index, node }) =>
    (node.extraAddresses ?? []).flatMap((written, position): readonly SpecFinding[] => {
      if (written === undefined) return [];
      const address = canonicalIPv6(written);
      const finding = {
        code: 'extra-address-taken',
        path: ['spec', 'nodes', index, 'extraAddresses', position],
      } as const;
      const owner = owners.get(address) ?? node;
      if (owner !== node) return [{ ...finding, message: `${written} belongs to the node ${owner.name}` }];
      const isTaken = isInternal(address, file) || (node.role === 'worker' && namesOfApi(file).includes(address));
      return isTaken ? [{ ...finding, message: `${written} leads to the API or to a service` }] : [];
    }),
  );
};

function isInternal(address: string, { spec }: PartlyClusterFile): boolean {
  return OF_CLUSTER.test(address) || isWithinRange(address, spec?.network?.serviceCIDR ?? '');
}

/** The public address of a control plane is often among them. */
function namesOfApi({ spec }: PartlyClusterFile): readonly string[] {
  const { virtualAddress, external = '' } = spec?.endpoint ?? {};
  const names = [virtualAddress, parseExternal(external)?.host, ...(spec?.controlPlane?.certSANs ?? [])];
  return names.map((name = '') => canonicalIPv6(name));
}
