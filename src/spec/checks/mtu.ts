import type { Check } from './check.ts';

/** IPv6 needs 1280 bytes, and vxlan over IPv6 takes 70. */
const LEAST_FOR_IPV6 = 1350;

export const checkMtu: Check = ({ spec }) => {
  const { mtu, plugin, ipv6 } = spec?.network ?? {};
  const finding = { code: 'mtu-unusable', path: ['spec', 'network', 'mtu'] } as const;
  if (mtu === undefined) return [];
  if (plugin === 'addon' || plugin === 'none')
    return [{ ...finding, message: 'kubewright sets the MTU only for flannel, cilium and calico' }];
  if (ipv6 === undefined || mtu >= LEAST_FOR_IPV6) return [];
  return [
    {
      ...finding,
      message: `mtu ${mtu} is too small for IPv6`,
      why: 'the kernel turns IPv6 off on the interfaces of pods',
      fix: `at least ${LEAST_FOR_IPV6}`,
    },
  ];
};
