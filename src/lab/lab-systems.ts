import { cloudImages, isCloudSystem, type CloudSystem } from './cloud/cloud-images.ts';
import { netplanFiles, networkdFiles, networkManagerFiles, type NetworkFiles } from './systems/network-files.ts';
import { ROCKY_USER, rockyLike } from './systems/rocky-like.ts';
import type { Traits } from './systems/traits.ts';
import { UBUNTU_USER, ubuntuLike } from './systems/ubuntu-like.ts';

/** The name of Debian's release. */
export type Suite = 'bookworm' | 'trixie';

/** A system that the lab builds from Debian's packages. */
export interface SystemDescription {
  readonly suite: Suite;
  readonly networkFiles: NetworkFiles;
  readonly hasAppArmor: boolean;
  /** Only for a system that imitates another distribution. */
  readonly traits?: Traits;
  /** The user in the cluster file, if it is not root. */
  readonly user?: string;
  /** Whether a firewall runs that admits only SSH. */
  readonly hasFirewall?: boolean;
}

const debian = { networkFiles: networkdFiles, hasAppArmor: true } as const;
const ubuntu = { networkFiles: netplanFiles, hasAppArmor: true, user: UBUNTU_USER } as const;
const rocky = { networkFiles: networkManagerFiles, hasAppArmor: false, user: ROCKY_USER, hasFirewall: true } as const;

/** An imitation uses the release of Debian whose systemd is closest to that of the original. */
const systems = {
  'debian-12': { ...debian, suite: 'bookworm' },
  'debian-13': { ...debian, suite: 'trixie' },
  'ubuntu-22.04-like': { ...ubuntu, suite: 'bookworm', traits: ubuntuLike('22.04') },
  'ubuntu-24.04-like': { ...ubuntu, suite: 'trixie', traits: ubuntuLike('24.04') },
  'ubuntu-26.04-like': { ...ubuntu, suite: 'trixie', traits: ubuntuLike('26.04') },
  'rocky-9-like': { ...rocky, suite: 'bookworm', traits: rockyLike('9') },
  'rocky-10-like': { ...rocky, suite: 'trixie', traits: rockyLike('10') },
} as const satisfies Readonly<Record<string, SystemDescription>>;

export type BuiltSystem = keyof typeof systems;
export type LabSystem = BuiltSystem | CloudSystem;

export const builtSystems = Object.keys(systems) as readonly BuiltSystem[];
export const DEFAULT_SYSTEM: BuiltSystem = 'debian-12';

export function describeSystem(system: BuiltSystem): SystemDescription {
  return systems[system];
}

/** The user in the cluster file, if it is not root. */
export function userOf(system: LabSystem): string | undefined {
  return isCloudSystem(system) ? cloudImages[system].user : describeSystem(system).user;
}
