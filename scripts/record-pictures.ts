// Writes the README's pictures from one run on lab machines: the terminal, and the web UI afterwards.
// Needs Linux, root, Chromium, and `script` of util-linux.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../src/process/run-program.ts';
import { finalScreen, type Line } from './docs/final-screen.ts';
import { picturePage } from './docs/page-picture.ts';
import { sessionSvg, type RecordedCommand } from './docs/session-svg.ts';

const ROOT = join(import.meta.dirname, '..');
const TOOL = join(ROOT, 'bin/kubewright');
const LAB = 'docs';
const COLUMNS = 120;
/** The lines of `apply` in the picture: its plan and its end. A mark stands for the others. */
const SHOWN = /^(cluster |  (cp-|w-|the cluster | {10})|done +verify the cluster|succeeded:|done:)/;

const directory = await mkdtemp(join(tmpdir(), 'kubewright-session-'));
/** With its own journals, so that the web UI has only this run. */
const workstation = { cwd: directory, env: { TERM: 'xterm', NO_COLOR: '', XDG_STATE_HOME: directory } };
try {
  await runProgram(TOOL, ['lab', 'down', '--name', LAB], { expect: 'any' });
  await runProgram(TOOL, ['artifacts', 'ensure']);
  await runProgram(TOOL, ['lab', 'up', '--name', LAB, '--control-planes', '3', '--workers', '1']);
  const { stdout } = await runProgram(TOOL, ['lab', 'cluster-file', '--name', LAB]);
  await writeFile(join(directory, 'cluster.yaml'), stdout);
  const { stdout: list } = await runProgram(TOOL, ['artifacts', 'list', '-o', 'json', 'kubectl']);
  const { artifacts } = JSON.parse(list) as { readonly artifacts: readonly { readonly path?: string }[] };
  const programs = { kubewright: TOOL, kubectl: artifacts[0]?.path ?? 'kubectl' };
  const apply = 'kubewright apply --yes';
  const recorded: RecordedCommand[] = [{ command: apply, lines: shortened(await record(apply, programs)) }];
  for (const command of ['kubewright kubeconfig --out kubeconfig', 'kubectl --kubeconfig kubeconfig get nodes'])
    recorded.push({ command, lines: await record(command, programs) });
  await writeFile(join(ROOT, 'docs/session.svg'), sessionSvg(recorded));
  await picturePage(TOOL, workstation, join(ROOT, 'docs/page.png'));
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
    workstation,
  );
  return finalScreen(stdout);
}

function shortened(lines: readonly Line[]): readonly Line[] {
  const isShown = lines.map((line) => SHOWN.test(line.map(({ text }) => text).join('')));
  const mark: Line = [{ text: '...', styles: [2] }];
  return lines.flatMap((line, at) => (isShown[at] === true ? [line] : isShown[at - 1] === false ? [] : [mark]));
}
