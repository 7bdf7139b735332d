import type { UnstartedMember } from '../../planners/nodes/unstarted-members.ts';
import type { Purpose } from './consents.ts';
import { requireFlags } from './missing-consents.ts';

/** As in `--allow unstarted-member=10.0.0.14`. The member has no name, so its address stands for it. */
const UNSTARTED_MEMBER = 'unstarted-member';

const flagOf = ({ address }: UnstartedMember): string => `--allow ${UNSTARTED_MEMBER}=${address}`;
const wordsOf = ({ address }: UnstartedMember): string =>
  `the etcd member at ${address} never finished its join, and no node of the cluster file has this address`;

/** `--allow` flags that permit the removal of these members. */
export const memberFlags = (members: readonly UnstartedMember[]): readonly string[] =>
  members.filter(({ isForeign }) => isForeign).map(flagOf);

/** For a plan that will run, throws `refused` with the missing flags. Otherwise reports which flags it will need. */
export function checkMemberConsents(
  members: readonly UnstartedMember[],
  { purpose, onProgress }: { readonly purpose: Purpose; readonly onProgress: (line: string) => void },
): void {
  const consents = purpose.kind === 'run' ? purpose.consents : undefined;
  const missing = members.filter(
    ({ isForeign, address }) =>
      isForeign && consents?.allowed.some(({ code, node }) => code === UNSTARTED_MEMBER && node === address) !== true,
  );
  if (consents === undefined)
    for (const member of missing) onProgress(`${wordsOf(member)}; apply needs ${flagOf(member)}`);
  else if (missing.length > 0)
    requireFlags(purpose, {
      what: 'apply would remove a member from etcd, because it blocks the join of a control plane',
      details: missing.map(wordsOf),
      flags: missing.map(flagOf),
      hint: `if nobody is adding that machine now, add ${missing.map(flagOf).join(' ')}`,
    });
}
