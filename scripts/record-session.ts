// Writes docs/session.svg: a terminal while a cluster is created on lab machines.
// Needs Linux, root, and `script` of util-linux.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../src/process/run-program.ts';
import { finalScreen, type Line } from './docs/final-screen.ts';
import { sessionSvg, type RecordedCommand } from './docs/session-svg.ts';

const ROOT = join(import.meta.dirname, '..');
const TOOL = join(ROOT, 'bin/kubewright');
const LAB = 'docs';
const COLUMNS = 100;
/** Longer output is shortened to its first and last lines. */
const SHOWN = { first: 8, last: 10 };

const directory = await mkdtemp(join(tmpdir(), 'kubewright-session-'));
try {
  await runProgram(TOOL, ['lab', 'up', '--name', LAB, '--control-planes', '3', '--workers', '1']);
  const { stdout } = await runProgram(TOOL, ['lab', 'cluster-file', '--name', LAB]);
  await writeFile(join(directory, 'cluster.yaml'), stdout);
  const { stdout: list } = await runProgram(TOOL, ['artifacts', 'list', '-o', 'json', 'kubectl']);
  const { artifacts } = JSON.parse(list) as { readonly artifacts: readonly { readonly path?: string }[] };
  const programs = { kubewright: TOOL, kubectl: artifacts[0]?.path ?? 'kubectl' };
  const recorded: RecordedCommand[] = [];
  for (const command of [
    'kubewright apply --yes',
    'kubewright kubeconfig --out kubeconfig',
    'kubectl --kubeconfig kubeconfig get nodes',
  ])
    recorded.push({ command, lines: shortened(await record(command, programs)) });
  await writeFile(join(ROOT, 'docs/session.svg'), sessionSvg(recorded));
} finally {
  await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
  await rm(directory, { recursive: true });
}

/** Runs a command on its own terminal. */
async function record(command: string, programs: Readonly<Record<string, string>>): Promise<readonly Line[]> {
  const [name = '', ...words] = command.split(' ');
  const { stdout } = await runProgram(
    'script',
    [
      '--quiet',
      '--return',
      '--command',
      `stty cols ${COLUMNS} rows 50; exec ${[programs[name], ...words].join(' ')}`,
      '/dev/null',
    ],
    {
      cwd: directory,
      env: { TERM: 'xterm' },
    },
  );
  return finalScreen(stdout.replaceAll(`${homedir()}/`, '~/'));
}

function shortened(lines: readonly Line[]): readonly Line[] {
  if (lines.length <= SHOWN.first + SHOWN.last + 1) return lines;
  return [...lines.slice(0, SHOWN.first), [{ text: '...', styles: [2] }], ...lines.slice(-SHOWN.last)];
}
