import { expect, test } from 'vitest';
import { MARK } from '../../../model/testing/hostile-values.ts';
import { changed, on, type SnapshotDraft } from '../testing/audit-changes.ts';
import { flawed } from '../testing/flaws.ts';
import { repairOf, secondLook } from '../testing/repaired-world.ts';

const INJECTED = `10.88.210.12 weight 1\n  server ${MARK} 192.0.2.66:6443`;

/** Texts, scripts and arguments of steps on other machines. */
function writtenForOthers(node: string, change: (draft: SnapshotDraft) => void): string {
  const audited = changed(flawed(['endpoint', 'advertise']), change);
  const { plan } = repairOf(audited, secondLook(audited));
  const steps = plan.steps.filter(({ on: place }) => !('hostId' in place) || place.hostId !== node);
  expect(steps.length).toBeGreaterThan(0);
  const shown = JSON.stringify(steps);
  return [
    shown,
    ...Object.entries(plan.texts).flatMap(([digest, text]) => (shown.includes(digest) ? [text] : [])),
  ].join('\n');
}

test.each<[string, (draft: SnapshotDraft) => void]>([
  [
    'the address of its Node object',
    (draft) =>
      void Object.assign(draft.cluster.state === 'known' ? draft.cluster.value.nodes['cp-2']! : {}, {
        internalIPs: [INJECTED],
      }),
  ],
  [
    'the address of an interface',
    (draft) =>
      void (on(draft, 'cp-2').addresses = on(draft, 'cp-2').addresses.map((each) => ({ ...each, address: INJECTED }))),
  ],
])('what a control plane reports as %s is in no file of others', (_, change) => {
  expect(writtenForOthers('cp-2', change)).not.toContain(MARK);
});
