import { SHARE_PORT } from '../../model/node-ports.ts';
import { definePreflightRule } from './preflight-rule.ts';
import { byTarget } from './evidence/by-target.ts';
import { isOpenedByPlan } from './evidence/opened-ports.ts';

/** Only a notice, because the cluster does not need the port. */
export const sharingPrevented = definePreflightRule({
  code: 'sharing-prevented',
  severity: 'notice',
  title: 'other nodes cannot download files from the machine',
  why: 'your workstation then sends the same files several times, which takes longer over a slow line',
  fix: `open port ${SHARE_PORT}/tcp between the nodes, and stop other programs on it`,
  judge: (view) => {
    const tries = Object.entries(view.network ?? {}).flatMap(([from, facts]) =>
      facts.state === 'known' ? facts.value.ports.map((each) => ({ ...each, from })) : [],
    );
    const failed = tries.filter(
      (each) => each.port === SHARE_PORT && each.outcome !== 'open' && !isOpenedByPlan(view, each),
    );
    // A machine that could not run the test, for example without Perl, had no listener either.
    const tested = [...byTarget(failed)].filter(([node]) => view.network?.[node]?.state === 'known');
    return tested.map(([node, own]) => {
      const isTaken = own.some(({ outcome }) => outcome === 'deaf');
      return {
        node,
        evidence: isTaken
          ? [`another program uses port ${SHARE_PORT}/tcp`]
          : own.map(({ from }) => `${from} does not reach port ${SHARE_PORT}/tcp`),
      };
    });
  },
});
