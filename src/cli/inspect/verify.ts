import { failingAt, verdictOf, type ReportSeverity } from '../../contract/report.ts';
import { briefFindings, renderReport } from '../../render/findings.ts';
import { exitWith, type CliContext } from '../context.ts';
import { fileWords, type CommonFlags, type FileFlag } from '../flags/flags.ts';
import { sudoWords, type SudoFlags } from '../flags/login-flags.ts';
import { withCompleteCommands } from '../run/complete-commands.ts';
import { withFleet } from '../run/with-fleet.ts';
import { answer, progressOn } from '../terminal.ts';

export interface VerifyFlags extends CommonFlags, FileFlag, SudoFlags {
  readonly failOn: ReportSeverity;
}

export async function verify(this: CliContext, { file, failOn, ...sudo }: VerifyFlags): Promise<void> {
  await withFleet(this, { file, sudo, onlyLooks: true }, async ({ loaded, fleet }) => {
    const { verifyCluster } = await this.verbs.verify();
    const onProgress = progressOn(this.terminal);
    const checked = await verifyCluster({
      cluster: loaded.cluster,
      fleet,
      signal: this.interruption.signal,
      onProgress,
      advise: async (found, request) => (await this.verbs.advice()).adviseFromPlan(found, loaded, request),
      compare: async (request) => (await this.verbs.advice()).compareWithFile(loaded, request),
      onEarlyFindings: (findings) => {
        for (const line of briefFindings(findings)) onProgress(`found so far: ${line}`);
      },
    });
    const { report, exitCode } = verdictOf(checked, failingAt(failOn));
    answer(this.terminal, withCompleteCommands(report, `${fileWords(file)}${sudoWords(sudo)}`), renderReport);
    exitWith(this, exitCode);
  });
}
