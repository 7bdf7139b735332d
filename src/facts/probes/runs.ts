import { quote } from '../../shell/quote.ts';
import { hostLayout, type HostLayout } from '../../shell/remote-paths.ts';
import { decodeRunName } from '../../shell/run-name.ts';

/** A detached run as a host reports it. `lost`: it does not run and has no result, so its effects must be checked. */
export interface ObservedRun {
  readonly runId: string;
  readonly stepId: string;
  readonly token: number;
  readonly state: 'running' | 'ended' | 'lost';
  /**
   * Also absent if a run ended without one: it reached its deadline, was killed,
   * or was rejected because of a higher number.
   */
  readonly exitCode?: number;
}

/**
 * Shell that lists a host's runs as lines `RUN STEP TOKEN STATE [EXIT]`, with encoded names. It changes nothing.
 * A run also counts as running if its unit has started but not yet written its process id.
 */
export function runsShell(layout: HostLayout = hostLayout): string {
  return `
for dir in ${quote(layout.runDir)}/runs/*/*; do
  [ -e "$dir/params" ] || continue
  read -r run token rest < "$dir/params"
  step=\${dir##*/} pid= outcome= code=
  [ ! -e "$dir/pid" ] || read -r pid < "$dir/pid"
  if [ -e "$dir/exit" ]; then state=ended; read -r outcome code rest < "$dir/exit"
  elif grep -qaF "$dir/runner" "/proc/\${pid:-none}/cmdline" 2>/dev/null; then state=running
  elif [ -z "$pid" ] && systemctl is-active --quiet "kubewright-$run-$step.service" 2>/dev/null; then state=running
  else state=lost; fi
  [ "$outcome" = exited ] || code=
  echo "$run $step $token $state $code"
done`.trim();
}

const LINE = /^(\S+) (\S+) (\d+) (running|ended|lost) ?(\d+)?$/;

/** Parses the output of `runsShell`. Other lines are ignored. */
export function parseRuns(text: string): readonly ObservedRun[] {
  return text.split('\n').flatMap((line) => {
    const [, run = '', step = '', token, state, exitCode] = LINE.exec(line) ?? [];
    if (state === undefined) return [];
    return [
      {
        runId: decodeRunName(run),
        stepId: decodeRunName(step),
        token: Number(token),
        state: state as ObservedRun['state'],
        ...(exitCode !== undefined && { exitCode: Number(exitCode) }),
      },
    ];
  });
}
