import type { Removal } from '../../planners/changes/departures.ts';
import type { OnProgress } from '../../util/progress.ts';
import { membershipWords } from './allow.ts';
import { allowFlags } from './consent-words.ts';
import type { Consent, Consents, Purpose } from './consents.ts';
import { requireFlags } from './missing-consents.ts';

export const isOfMembership = ({ code }: Consent): boolean => membershipWords.some((word) => word.code === code);

/** Nodes that the user reports as reinstalled. */
export function reinstalledOf({ allowed }: Consents): ReadonlySet<string> {
  return new Set(allowed.flatMap(({ code, node }) => (code === 'reinstalled' && node !== undefined ? [node] : [])));
}

const consentOf = ({ consent, node }: Removal): Consent => ({ code: consent, node });

/** The consents that permit nodes to leave. Nodes with `--dead` need none. */
export function removalConsents(removals: readonly Removal[]): readonly Consent[] {
  return removals.filter(({ consent }) => consent !== 'dead').map(consentOf);
}

function whyUnused(given: Consent, removals: readonly Removal[]): string | undefined {
  const flag = allowFlags(given);
  if (given.node === undefined) return `${flag} has no effect without the name of a node`;
  const own = removals.filter(({ node }) => node === given.node);
  if (own.some(({ consent }) => consent === given.code || consent === 'dead')) return undefined;
  return `${flag} has no effect, because ${given.node} ${own[0] === undefined ? 'does not leave' : `needs ${allowFlags(consentOf(own[0]))}`}`;
}

/** For a plan that will run, throws `refused` with the missing flags. Otherwise reports which flags it will need. */
export function checkRemovalConsents(
  removals: readonly Removal[],
  { purpose, onProgress }: { readonly purpose: Purpose; readonly onProgress: OnProgress },
): void {
  const consents = purpose.kind === 'run' ? purpose.consents : undefined;
  const isAllowed = (removal: Removal) =>
    removal.consent === 'dead' ||
    consents?.allowed.some(({ code, node }) => code === removal.consent && node === removal.node) === true;
  const missing = removals.filter((removal) => !isAllowed(removal));
  for (const removal of removals)
    if (consents === undefined || !missing.includes(removal))
      onProgress(
        `${removal.node} ${removal.what}${missing.includes(removal) ? `; apply needs ${allowFlags(consentOf(removal))}` : ''}`,
      );
  if (consents === undefined || missing.length === 0) return;
  const names = missing.map(({ node }) => node).join(', ');
  requireFlags(purpose, {
    what: `apply would remove ${names} from the cluster`,
    consents: missing.map(consentOf),
    details: [
      ...missing.map(
        ({ node, role, what, keepsMachine }) =>
          `${node}: ${role.replace('-', ' ')}, ${what}. Its pods move to other nodes${keepsMachine ? '' : ', and kubewright restores its machine'}`,
      ),
      ...consents.allowed.filter(isOfMembership).flatMap((given) => whyUnused(given, removals) ?? []),
    ],
    hint: `to continue, add ${allowFlags(...missing.map(consentOf))}. To keep the node, undo the change in the cluster file`,
    hasSaferWay: false,
  });
}
