import type { DiagnosisJson } from '../../contract/diagnosis.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Paint } from '../../render/paint.ts';
import { quote } from '../../shell/quote.ts';
import { count } from '../../util/count.ts';
import { megabytes } from '../../util/megabytes.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { CliContext } from '../context.ts';
import type { CommonFlags, FileFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/login-flags.ts';
import { withFleet } from '../run/with-fleet.ts';
import { answer, progressOn } from '../terminal.ts';

export interface DiagnoseFlags extends CommonFlags, FileFlag, SudoFlags {
  readonly out?: string;
  readonly node?: readonly string[];
}

export async function diagnose(this: CliContext, { file, out, node = [], ...sudo }: DiagnoseFlags): Promise<void> {
  const { terminal, verbs, version, interruption } = this;
  if (out === '-')
    throw new AppError('usage', 'diagnose cannot write its archive to standard output', {
      hint: 'name a file with --out FILE',
    });
  await withFleet(this, { file, sudo, onlyLooks: true }, async ({ loaded, fleet }) => {
    const request = {
      loaded,
      fleet,
      out,
      nodes: node,
      version,
      signal: interruption.signal,
      onProgress: progressOn(terminal),
    };
    answer(terminal, await (await verbs.diagnose()).diagnose(request), renderDiagnosis);
  });
}

function renderDiagnosis({ path, sizeBytes, nodes, otherNodes, missing }: DiagnosisJson, paint: Paint): string {
  return [
    `wrote ${paint.bold(path)}, ${megabytes(sizeBytes)}, ` +
      (nodes.length === 0 ? 'without logs' : `with the logs of ${nameRanges(nodes)}`),
    ...(otherNodes === 0
      ? []
      : [`it has no logs of ${count(otherNodes, 'other worker')}. To choose workers, add --node`]),
    ...missing.map(
      ({ node, what, why }) => `${paint.yellow('missing')} ${node === undefined ? '' : `${node}: `}${what}: ${why}`,
    ),
    `it contains names and addresses. Read it before you share it: tar -xzf ${quote(path)}`,
    '',
  ].join('\n');
}
