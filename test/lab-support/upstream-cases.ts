import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { ROOT, start } from './kubewright.ts';

const REPORT = join(ROOT, '.test-results/conformance/junit_01.xml');

/** With the build of the test program. */
export const SUITE_MS = 3 * 60 * 60_000;

/** Runs upstream's tests with these flags of the script. Returns the names of the cases with a label, by outcome. */
export async function runUpstreamCases(
  flags: readonly string[],
  label: string,
  onLine: (line: string) => void,
): Promise<Readonly<Record<string, readonly string[]>>> {
  rmSync(REPORT, { force: true });
  const { child, ended } = start(process.execPath, ['scripts/conformance.ts', ...flags], { cwd: ROOT, onLine });
  onTestFinished(() => void child.kill());
  const { exitCode, stderr } = await ended;
  expect.soft(exitCode, stderr).toBe(0);
  const cases = readFileSync(REPORT, 'utf8').matchAll(/<testcase name="([^"]*)"[^>]* status="(\w+)"/g);
  const found: Record<string, string[]> = {};
  for (const [, name, status] of cases) if (name!.includes(label)) (found[status!] ??= []).push(name!);
  return found;
}
