import { adoptVerbs } from './adopt/verbs.ts';
import { auditVerbs } from './audit/verbs.ts';
import { backupVerbs } from './backup/verbs.ts';
import { importVerbs } from './import/verbs.ts';
import { keysVerbs } from './keys/verbs.ts';
import { rebootVerbs } from './reboot/verbs.ts';

/** The loaders of all operations, as a part of `Verbs`. */
export const operationVerbs = {
  ...adoptVerbs,
  ...auditVerbs,
  ...backupVerbs,
  ...importVerbs,
  ...keysVerbs,
  ...rebootVerbs,
};
