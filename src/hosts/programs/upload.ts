import type { HostLayout } from '../../shell/remote-paths.ts';
import { program } from './prelude.ts';
import { RECEIVE_FUNCTIONS } from './receive.ts';
import { copiesIn } from './share.ts';
import { shellFile } from '../../shell/shell-file.ts';

export function uploadProgram(layout: HostLayout): string {
  return program(
    layout,
    shellFile('hosts/programs/upload.sh', { shell: { RECEIVE_FUNCTIONS, COPY_FUNCTIONS: copiesIn(layout) } }),
  );
}
