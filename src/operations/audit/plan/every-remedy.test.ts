import { expect, it } from 'vitest';
import { auditRules } from '../rules/audit-rules.ts';
import type { Finding } from '../../../rules/finding.ts';
import type { AuditSnapshot } from '../facts/audit-snapshot.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { clusterCases } from '../testing/audit-cluster-cases.ts';
import { componentCases } from '../testing/audit-component-cases.ts';
import { machineCases } from '../testing/audit-machine-cases.ts';
import { sharedCases } from '../testing/audit-shared-cases.ts';
import { planRepair, type RepairAnswer } from './plan-repair.ts';
import { afterRepair, secondLook, viewOf } from '../testing/repaired-world.ts';

/** Findings of one code that offer a repair. */
const automatic = (audited: AuditSnapshot, code: string): readonly Finding[] =>
  auditRules
    .filter((rule) => rule.code === code && rule.isRepaired === true)
    .flatMap((rule) => rule.check(viewOf(audited)).findings.filter(({ repair }) => repair !== undefined));

/** Its pods restart once. Nobody can predict where the scheduler puts them, so they stay where they are here. */
const IS_UP_TO_THE_SCHEDULER = 'coredns-on-one-node';

const repairOnly = (audited: AuditSnapshot, code: string, snapshot: Snapshot): RepairAnswer =>
  planRepair({ findings: automatic(audited, code), view: viewOf(audited), snapshot });

const cases = [...sharedCases, ...machineCases, ...componentCases, ...clusterCases].filter(
  ([, audited, code]) => automatic(audited, code).length > 0,
);

it.each(cases)('%s: is mended by itself, without a person, and then found no more', (...[, audited, code]) => {
  const before = secondLook(audited);
  const { plan, byHand, refused } = repairOnly(audited, code, before);
  expect({ byHand, refused }).toEqual({ byHand: [], refused: [] });
  expect(plan.steps).not.toEqual([]);
  const after = afterRepair(audited, plan, before);
  expect(automatic(after.audited, code)).toHaveLength(code === IS_UP_TO_THE_SCHEDULER ? 1 : 0);
  expect(repairOnly(after.audited, code, after.snapshot).plan.steps).toEqual([]);
});

it('holds a case of every rule whose findings are mended', () => {
  const shown = new Set(cases.map(([, , code]) => code));
  expect(
    auditRules.filter(({ code, isRepaired }) => isRepaired === true && !shown.has(code)).map(({ code }) => code),
  ).toEqual([]);
});
