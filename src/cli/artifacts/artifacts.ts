import type { ArtifactSurvey } from '../../app/artifacts/artifacts.ts';
import type { ArtifactListJson, ArtifactPruneJson } from '../../contract/artifact-list.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import type { Paint } from '../../render/paint.ts';
import { renderTable } from '../../render/table.ts';
import { count } from '../../util/count.ts';
import { megabytes } from '../../util/megabytes.ts';
import { exitWith, type CliContext } from '../context.ts';
import type { CommonFlags } from '../flags/flags.ts';
import { answer, progressOn, say, show } from '../terminal.ts';
import type { ArchFlag } from './arch-flag.ts';

export interface ArtifactFlags extends CommonFlags, ArchFlag {
  readonly kubernetes?: string;
  readonly source?: 'go' | 'upstream';
}

export interface PruneFlags extends CommonFlags {
  readonly yes?: boolean;
}

const SHORT_DIGEST = 12;

export async function ensure(
  this: CliContext,
  { kubernetes, source, arch }: ArtifactFlags,
  ...names: readonly string[]
): Promise<void> {
  const { obtainArtifacts } = await this.verbs.artifacts();
  const onProgress = progressOn(this.terminal);
  answer(
    this.terminal,
    await obtainArtifacts(
      { names, kubernetes, source, architectures: arch },
      { signal: this.interruption.signal, onProgress },
    ),
    renderArtifacts,
  );
}

export async function listCache(
  this: CliContext,
  { kubernetes, source, arch }: ArtifactFlags,
  ...names: readonly string[]
): Promise<void> {
  const { surveyArtifacts } = await this.verbs.artifacts();
  answerSurvey(this, await surveyArtifacts({ names, kubernetes, source, architectures: arch }));
}

export async function verifyCache(
  this: CliContext,
  { kubernetes, source, arch }: ArtifactFlags,
  ...names: readonly string[]
): Promise<void> {
  const { examineArtifacts } = await this.verbs.artifacts();
  const survey = await examineArtifacts(
    { names, kubernetes, source, architectures: arch },
    { signal: this.interruption.signal },
  );
  answerSurvey(this, survey);
  if (survey.isWanting) exitWith(this, exitCodes.findings);
}

export async function prune(this: CliContext, { yes }: PruneFlags): Promise<void> {
  const { findUnusedArtifacts, removeUnusedArtifacts } = await this.verbs.artifacts();
  const { terminal } = this;
  const unused = await findUnusedArtifacts();
  if (unused.length > 0 && yes !== true) {
    if (!terminal.canAsk || terminal.format === 'json')
      throw new AppError(
        'usage',
        `artifacts prune needs your confirmation to remove ${count(unused.length, 'entry', 'entries')}, and cannot ask for it here`,
        {
          hint: 'run it with --yes',
        },
      );
    show(terminal, unused, renderEntries);
    if (!(await this.ask(`Remove ${megabytes(sizeOf(unused))}?`))) {
      terminal.stdout.write('nothing was removed\n');
      return exitWith(this, exitCodes.interrupted);
    }
  }
  answer(terminal, await removeUnusedArtifacts(unused), renderPruned);
}

function renderPruned({ removed, sizeBytes }: ArtifactPruneJson): string {
  return removed.length === 0
    ? 'nothing to remove\n'
    : `removed ${count(removed.length, 'entry', 'entries')}, ${megabytes(sizeBytes)}\n`;
}

function renderEntries(entries: ArtifactPruneJson['removed'], paint: Paint): string {
  return renderTable(
    ['no longer used', 'size'],
    entries.map(({ id, sizeBytes }) => [id, megabytes(sizeBytes)]),
    paint,
  );
}

function sizeOf(entries: ArtifactPruneJson['removed']): number {
  return entries.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

function answerSurvey({ terminal }: CliContext, { json, problems }: ArtifactSurvey): void {
  answer(terminal, json, renderArtifacts);
  for (const { message, hint } of problems) {
    say(terminal, message);
    say(terminal, `next: ${hint}`);
  }
}

function renderArtifacts({ artifacts }: ArtifactListJson, paint: Paint): string {
  const rows = artifacts.map(({ name, architecture, version, state, sha256 = '', sizeBytes }) => [
    architecture === undefined ? name : `${name} (${architecture})`,
    version,
    state,
    sizeBytes === undefined ? '' : megabytes(sizeBytes),
    sha256.slice(0, SHORT_DIGEST),
  ]);
  return renderTable(['name', 'version', 'state', 'size', 'sha256'], rows, paint);
}
