import type { HostLayout } from '../../shell/remote-paths.ts';
import { program, runText } from './prelude.ts';
import { shellFile } from '../../shell/shell-file.ts';

export function attachedProgram(layout: HostLayout): string {
  return program(
    layout,
    shellFile('hosts/programs/attached.sh', {
      shell: { RUN_TEXT: runText('KW_IN="$dir" KW_NONCE="$nonce" KW_RUN="$run"') },
    }),
  );
}
