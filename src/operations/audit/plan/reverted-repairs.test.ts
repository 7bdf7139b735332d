import { expect, it } from 'vitest';
import { changed, cluster, on, type SnapshotDraft } from '../testing/audit-changes.ts';
import { revertedRepairs } from './reverted-repairs.ts';
import { flawed } from '../testing/flaws.ts';
import { findingsOf, viewOf } from '../testing/repaired-world.ts';

const OF_KUBESPRAY = '/etc/kubernetes/kubescheduler-config.yaml';

function adviceWith(marks: readonly string[], change?: (draft: SnapshotDraft) => void): readonly string[] {
  const audited = changed(flawed(['advertise', 'endpoint', 'superAdmin']), (draft) => {
    on(draft, 'cp-1').marks = [...marks];
    change?.(draft);
  });
  return revertedRepairs({ view: viewOf(audited), findings: findingsOf(audited) }).map(
    ({ code, steps }) => `${code}: ${steps.at(-1)}`,
  );
}

it.each([
  ['before any repair', [OF_KUBESPRAY]],
  ['after a repair has installed the API proxy', ['/etc/kubewright', OF_KUBESPRAY]],
])('names the repairs that an upgrade with Kubespray reverts, %s', (_, marks) => {
  expect(adviceWith(marks)).toEqual([
    'shared-advertise-address: if the inventory sets advertise-address, remove it there',
    'endpoint-of-one-node: run kubewright audit after each upgrade',
  ]);
});

it('names none for a cluster of kubeadm', () => {
  expect(adviceWith([])).toEqual([]);
});

it('names none for an adopted cluster', () => {
  const advice = adviceWith(['/etc/kubewright', OF_KUBESPRAY], (draft) => {
    cluster(draft).configMaps['kube-system/kubewright'] = {};
  });
  expect(advice).toEqual([]);
});
