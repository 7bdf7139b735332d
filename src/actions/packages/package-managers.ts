import type { PackageManager } from '../../facts/machine/os-updates.ts';
import { aptManager } from './apt.ts';
import { dnfManager } from './dnf.ts';
import type { PackageManagerShell } from './package-manager.ts';

export const packageManagers: Readonly<Record<PackageManager, PackageManagerShell>> = {
  apt: aptManager,
  dnf: dnfManager,
};
