import { spawnSync } from 'node:child_process';

export interface TracedShell {
  readonly stdout: string;
  /** Names of the programs that the shell started, sorted. */
  readonly programs: readonly string[];
}

const PROGRAM = /(?<=^\++ (exec )?)(awk|base64|cat|find|grep|head|openssl|sed|sha256sum|sort|stat|tr)\b/gm;

/** Runs shell with a trace. Sections hide their error output, so the trace has a descriptor of its own. */
export function tracedShell(input: string, variables: Readonly<Record<string, string>> = {}): TracedShell {
  const { stdout, output } = spawnSync('bash', ['--posix', '-x'], {
    input,
    env: { PATH: process.env['PATH'], LC_ALL: 'C', BASH_XTRACEFD: '9', ...variables },
    stdio: ['pipe', 'pipe', ...Array.from({ length: 7 }, () => 'ignore' as const), 'pipe'],
    encoding: 'utf8',
  });
  return { stdout, programs: [...(output[9]?.match(PROGRAM) ?? [])].sort() };
}
