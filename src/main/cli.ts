import manifest from '../../package.json' with { type: 'json' };
import { runCli } from '../cli/run-cli.ts';
import { listenForInterruption } from './interruption.ts';
import { verbs } from '../app/verbs.ts';
import { watchOutput } from './watch-output.ts';

/** Node's own exit code for a module that still awaits something when nothing is left to run. */
const EXIT_UNSETTLED = 13;

const hasReader = watchOutput(process);
const { stdin, stdout, stderr, env } = process;

// The executable is CommonJS, which cannot await here. A command whose promise never settles must still fail.
process.exitCode = EXIT_UNSETTLED;
void runCli(process.argv.slice(2), {
  streams: { stdin, stdout, stderr, env, hasReader },
  interruption: listenForInterruption(process),
  verbs,
  ask: askOnTerminal,
  askSecret: askSecretOnTerminal,
  takeVariable: (name) => {
    const value = process.env[name];
    delete process.env[name];
    return value;
  },
  version: manifest.version,
}).then((exitCode) => (process.exitCode = exitCode));

/** Asks on the terminal. The package for questions is loaded only here, because most commands ask nothing. */
async function askOnTerminal(question: string): Promise<boolean> {
  const { confirm, isCancel } = await import('@clack/prompts');
  const agreed = await confirm({ message: question, initialValue: false });
  return !isCancel(agreed) && agreed;
}

/** Asks for a secret on stderr, without showing the input. */
async function askSecretOnTerminal(question: string): Promise<string | undefined> {
  const { password, isCancel } = await import('@clack/prompts');
  const given = await password({ message: question, output: process.stderr });
  return isCancel(given) ? undefined : given;
}
