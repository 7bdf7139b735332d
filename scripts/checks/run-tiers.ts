import pLimit from 'p-limit';
import { labRequirements } from '../../src/lab/lab-requirements.ts';
import { runCheck, type CheckResult } from './run-check.ts';
import type { Tier } from './tiers.ts';

/** Gets the result of each check that ran to its end. */
type OnResult = (result: CheckResult) => Promise<void>;

/** Runs all tiers to their end, or until a signal. Checks that could not run count as failed. */
export async function runTiers(tiers: readonly Tier[], onResult?: OnResult): Promise<readonly CheckResult[]> {
  const controller = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => controller.abort());
  const results: CheckResult[] = [];
  let blockedBy: string | undefined;
  for (const tier of tiers.filter(({ checks }) => checks.length > 0)) {
    const reason = (await whyNotHere(tier)) ?? blockedBy;
    const ofTier = reason === undefined ? await runTier(tier, controller.signal, onResult) : refuseTier(tier, reason);
    results.push(...ofTier);
    if (controller.signal.aborted) blockedBy = 'interrupted';
    else if (tier.blocking && ofTier.some((result) => result.failed > 0))
      blockedBy ??= `the tier ${tier.name} before it failed`;
  }
  return results;
}

/** The reason why this machine cannot run a tier. Such a tier fails, so that it is not skipped silently. */
async function whyNotHere(tier: Tier): Promise<string | undefined> {
  if (!tier.onTheLab) return undefined;
  const { problems } = await labRequirements();
  return problems.length === 0 ? undefined : `it needs a lab, and this host cannot run one: ${problems.join('; ')}`;
}

async function runTier(tier: Tier, signal: AbortSignal, onResult?: OnResult): Promise<readonly CheckResult[]> {
  const start = performance.now();
  console.log(`== tier ${tier.name}`);
  const results = await pLimit(tier.atOnce).map(tier.checks, async (check) => {
    if (signal.aborted) return notRun(check.name, 'interrupted');
    const result = await runCheck(check, signal);
    if (!signal.aborted) await onResult?.(result);
    return result;
  });
  console.log(`== tier ${tier.name}: ${((performance.now() - start) / 1000).toFixed(1)} s`);
  return results;
}

function refuseTier(tier: Tier, why: string): readonly CheckResult[] {
  console.log(`== tier ${tier.name} is skipped: ${why}`);
  return tier.checks.map(({ name }) => notRun(name, why));
}

function notRun(name: string, why: string): CheckResult {
  return { name, passed: 0, failed: 1, seconds: 0, why };
}

/** The last line is `N passed, N failed, N skipped` over all checks. The exit code is 1 if any failed. */
export function summarise(results: readonly CheckResult[]): void {
  console.log('');
  const width = Math.max(0, ...results.map(({ name }) => name.length));
  for (const { name, passed, failed, skipped = 0, seconds, why } of results) {
    const counts = Object.entries({ passed, failed, skipped }).map(
      ([word, count]) => `${String(count).padStart(6)} ${word}`,
    );
    const reason = why === undefined ? '' : `   ${why}`;
    console.log(`${name.padEnd(width)}${counts.join('')}${seconds.toFixed(1).padStart(9)} s${reason}`);
  }
  for (const { name, skippedParts = [] } of results)
    for (const part of skippedParts) console.log(`SKIPPED [${name}] ${part}`);
  for (const { name, failures = [] } of results)
    for (const failure of failures) console.log(`FAILED [${name}] ${failure}`);
  const total = (key: 'passed' | 'failed' | 'skipped'): number =>
    results.reduce((sum, result) => sum + (result[key] ?? 0), 0);
  process.exitCode = total('failed') === 0 ? 0 : 1;
  console.log(`${total('passed')} passed, ${total('failed')} failed, ${total('skipped')} skipped`);
}
