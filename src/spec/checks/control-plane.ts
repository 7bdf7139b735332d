import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../model/control-plane-components.ts';
import type { SpecFinding } from '../problem.ts';
import { nodeWords, placedNodes, type Check } from './check.ts';
import { canonicalIPv6 } from '../../model/ipv6.ts';

/**
 * All control planes share these certificate names.
 * Those of a control plane are accepted, because its own certificate has them anyway.
 */
export const checkCertSans: Check = (file) => {
  const owners = new Map(
    placedNodes(file).flatMap((placed) =>
      [placed.node.name, placed.node.address].map((value) => [value, placed] as const),
    ),
  );
  const ipv6Addresses = new Set(
    placedNodes(file).flatMap(({ node }) => (node.ipv6Address === undefined ? [] : [canonicalIPv6(node.ipv6Address)])),
  );
  return (file.spec?.controlPlane?.certSANs ?? []).flatMap((san, index): readonly SpecFinding[] => {
    const owner = san === undefined ? undefined : owners.get(san);
    const path = ['spec', 'controlPlane', 'certSANs', index];
    // kubeadm puts only the IPv4 address of a control plane into its certificate.
    if (san !== undefined && ipv6Addresses.has(canonicalIPv6(san)))
      return [
        {
          code: 'san-of-node',
          path,
          message: `${san} is the IPv6 address of one node`,
          why: 'the certificates of all API servers would get it',
          fix: 'write a DNS name',
        },
      ];
    if (owner === undefined) return [];
    if (owner.node.role === 'control-plane')
      return [
        {
          code: 'san-of-control-plane',
          path,
          message: `${san} will be only in the certificate of ${nodeWords(owner)}`,
        },
      ];
    return [{ code: 'san-of-node', path, message: `${san} is the name or address of one node` }];
  });
};

/** Only control planes run these components. */
export const checkComponentsOnWorkers: Check = (file) =>
  placedNodes(file).flatMap((placed): readonly SpecFinding[] => {
    const { index, node } = placed;
    if (node.role !== 'worker') return [];
    return controlPlaneComponents
      .filter((component) => node[component] !== undefined)
      .map((component) => ({
        code: 'component-on-worker',
        path: ['spec', 'nodes', index, component],
        at: 'key',
        message: `${nodeWords(placed)} is a worker and has settings of ${CONTROL_PLANE_PROGRAMS[component]}`,
      }));
  });
