import type { Locked } from '../../app/artifacts/lock-artifacts.ts';
import type { Consent } from '../../app/consents/consents.ts';
import { harmlessValue } from '../../render/harmless.ts';
import { count } from '../../util/count.ts';
import type { CliContext } from '../context.ts';
import type { CommonFlags, FileFlag, SourceFlag } from '../flags/flags.ts';
import { answer, progressOn } from '../terminal.ts';
import type { ArchFlag } from './arch-flag.ts';

export interface LockFlags extends CommonFlags, FileFlag, SourceFlag, ArchFlag {
  readonly update?: boolean;
  readonly allow?: readonly Consent[];
}

export async function lock(this: CliContext, { file, source, arch, allow, update = false }: LockFlags): Promise<void> {
  const { lockArtifacts } = await this.verbs.lock();
  const onProgress = progressOn(this.terminal);
  const locked = await lockArtifacts(
    { file, source, architectures: arch, isUpdate: update, allowed: allow },
    { signal: this.interruption.signal, onProgress },
  );
  answer(this.terminal, locked.lock, () => renderLocked(harmlessValue(locked)));
}

function renderLocked({ path, lock: { artifacts, source }, differences }: Locked): string {
  return [
    ...differences.map((line) => `changed: ${line}`),
    `${path}: ${count(artifacts.length, 'artifact')} from source ${source}`,
    '',
  ].join('\n');
}
