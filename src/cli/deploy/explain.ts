import { renderKey } from '../../render/key.ts';
import type { CliContext } from '../context.ts';
import type { CommonFlags, FileFlag } from '../flags/flags.ts';
import { answer } from '../terminal.ts';

export interface ExplainFlags extends CommonFlags, FileFlag {
  readonly node?: string;
}

export async function explain(this: CliContext, { file, node }: ExplainFlags, key = 'spec'): Promise<void> {
  const { explainKey } = await this.verbs.explain();
  answer(this.terminal, await explainKey({ key, node, file, signal: this.interruption.signal }), renderKey);
}
