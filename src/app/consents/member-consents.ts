import type { UnstartedMember } from '../../planners/nodes/unstarted-members.ts';
import type { OnProgress } from '../../util/progress.ts';
import { allowFlags } from './consent-words.ts';
import type { Consent, Purpose } from './consents.ts';
import { requireFlags } from './missing-consents.ts';

/** As in `--allow unstarted-member=10.0.0.14`. The member has no name, so its address stands for it. */
const UNSTARTED_MEMBER = 'unstarted-member';

const consentOf = ({ address }: UnstartedMember): Consent => ({ code: UNSTARTED_MEMBER, node: address });
const wordsOf = ({ address }: UnstartedMember): string =>
  `the etcd member at ${address} never finished its join, and no node of the cluster file has this address`;

/** The consents that permit the removal of these members. */
export const memberConsents = (members: readonly UnstartedMember[]): readonly Consent[] =>
  members.filter(({ isForeign }) => isForeign).map(consentOf);

/** For a plan that will run, throws `refused` with the missing flags. Otherwise reports which flags it will need. */
export function checkMemberConsents(
  members: readonly UnstartedMember[],
  { purpose, onProgress }: { readonly purpose: Purpose; readonly onProgress: OnProgress },
): void {
  const consents = purpose.kind === 'run' ? purpose.consents : undefined;
  const missing = members.filter(
    ({ isForeign, address }) =>
      isForeign && consents?.allowed.some(({ code, node }) => code === UNSTARTED_MEMBER && node === address) !== true,
  );
  if (consents === undefined)
    for (const member of missing) onProgress(`${wordsOf(member)}; apply needs ${allowFlags(consentOf(member))}`);
  else if (missing.length > 0)
    requireFlags(purpose, {
      what: 'apply would remove a member from etcd, because it blocks the join of a control plane',
      details: missing.map(wordsOf),
      consents: missing.map(consentOf),
      hint: `if nobody is adding that machine now, add ${allowFlags(...missing.map(consentOf))}`,
      hasSaferWay: false,
    });
}
