/** The reference CNI programs that nodes get only on request. Further networks of Multus use them. */
export const MORE_CNI_PROGRAMS = [
  'dhcp',
  'dummy',
  'host-device',
  'ipvlan',
  'macvlan',
  'ptp',
  'sbr',
  'static',
  'tap',
  'vlan',
  'vrf',
] as const;

export type CniProgram = (typeof MORE_CNI_PROGRAMS)[number];

/** The names of their artifacts. */
export const cniArtifactsOf = ({
  cniPrograms = [],
}: {
  readonly cniPrograms?: readonly CniProgram[];
}): readonly `cni-${CniProgram}`[] => cniPrograms.map((name) => `cni-${name}` as const);
