import type { HostLayout } from '../../shell/remote-paths.ts';
import { prelude, SCRIPT_ENVIRONMENT } from './prelude.ts';
import { shellFile } from '../../shell/shell-file.ts';

export function runnerProgram(layout: HostLayout): string {
  return shellFile('hosts/programs/runner.sh', {
    shell: { PRELUDE: prelude(layout), LIMITED: `timeout -k 10 "$secs" ${SCRIPT_ENVIRONMENT}` },
  });
}
