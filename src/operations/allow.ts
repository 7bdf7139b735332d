import type { AllowList } from '../app/consents/allow.ts';
import { adoptAllows } from './adopt/allow.ts';
import { auditAllows } from './audit/allow.ts';
import { restoreAllows, recoverAllows } from './backup/allow.ts';
import { rotateCaAllows, rotateSaKeyAllows } from './keys/allow.ts';
import { maintenanceAllows } from './reboot/allow.ts';

/** The words of `--allow` of all operations. */
export const operationAllows: readonly AllowList[] = [
  // Each operation has lines of its own.
  adoptAllows,
  auditAllows,
  restoreAllows,
  recoverAllows,
  rotateCaAllows,
  rotateSaKeyAllows,
  maintenanceAllows,
];
