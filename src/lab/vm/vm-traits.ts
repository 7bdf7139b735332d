import type { SystemDescription } from '../lab-systems.ts';
import { PREPARE_UNIT_NAME } from '../rootfs-files.ts';
import type { Traits } from '../systems/traits.ts';

/**
 * Additions to a root filesystem from which virtual machines start.
 * They have their own kernel, so they need no preparation of cgroups.
 */
export function vmTraits({ hasAppArmor }: SystemDescription): Traits {
  return {
    packages: ['linux-image-cloud-amd64', ...(hasAppArmor ? ['apparmor'] : [])],
    files: [],
    script: `systemctl --quiet disable ${PREPARE_UNIT_NAME}`,
  };
}
