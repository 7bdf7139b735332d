import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseMarker, type Marker } from '../../shell/markers.ts';
import type { LedgerFacts } from '../../facts/ledger/ledger-facts.ts';
import { MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import { LEDGER_STATE } from '../../facts/ledger/ledger-script.ts';
import { parseLedger } from '../../facts/ledger/parse-ledger.ts';
import { AUTHORITY_FILE, CLUSTER_TREES, RUNTIME_SOCKET, TASKS_DIR } from '../../shell/ledger-shell.ts';
import { STATE_DIR, STORE_DIR, ROLLBACK_LINK, ROLLBACK_UNIT } from '../../shell/remote-paths.ts';
import type { Planned } from '../../plan/plan.ts';
import type { Action } from '../action.ts';
import { compileActions } from '../compile.ts';
import { inputName } from '../kind.ts';

const NONCE = 'abc123';
const RUN_ID = 'run-7';
const ANY_TREE = `(?:${CLUSTER_TREES.join('|')})`;
const TREES = new RegExp(`(?<![\\w/.-])${ANY_TREE}(?=[ ;'])|(?<=_TREES=)${ANY_TREE}$`, 'gm');
/** Only root can give a file to root. For other users, the file stays theirs. */
const CHOWN_WITHOUT_ROOT = '#!/bin/sh\n[ "$1" = root:root ] || PATH=/usr/bin:/bin exec chown "$@"\n';

export interface LedgerLine {
  readonly path: string;
  readonly what: string;
  readonly sha256: string;
  readonly existed: boolean;
  readonly backup: string;
  readonly was: string;
  readonly run: string;
}

export interface CompiledRun {
  readonly exitCode: number | null;
  readonly markers: readonly Marker[];
  /** Output of programs, without markers. */
  readonly output: readonly string[];
}

/**
 * A directory that stands for a host. kubewright's own directories are moved below it, and stand-ins replace programs
 * that must not run.
 */
export class FakeRoot {
  readonly path = mkdtempSync(join(inMemory(), 'kw-actions-'));
  readonly #inputs = join(this.path, 'in');
  readonly #bin = join(this.path, 'bin');
  readonly #lacking = new Set<string>();
  /** The cluster name that scripts get. */
  cluster = '';
  #hidesProcesses = false;
  #moved: RegExp | undefined;

  constructor() {
    for (const directory of [this.#inputs, this.#bin, this.at('proc', 'sys', 'net'), this.at('usr', 'sbin')])
      mkdirSync(directory, { recursive: true });
    mkdirSync(this.at('state', 'backup'), { recursive: true, mode: 0o700 });
    writeFileSync(this.at('state', 'ledger.jsonl'), '', { mode: 0o600 });
    if (process.getuid?.() !== 0) writeFileSync(join(this.#bin, 'chown'), CHOWN_WITHOUT_ROOT, { mode: 0o755 });
  }

  /** Makes the host look unchanged by kubewright. The next script records its state. */
  forgetLedger(): void {
    rmSync(this.at('state'), { recursive: true });
  }

  at(...parts: readonly string[]): string {
    return join(this.path, ...parts);
  }

  /** Replaces a program with this shell, and notes its arguments in `calls`. */
  standIn(name: string, shell = ':'): void {
    this.#lacking.delete(name);
    writeFileSync(join(this.#bin, name), `#!/bin/sh\nprintf '%s\\n' "${name} $*" >> ${this.at('calls')}\n${shell}\n`);
    chmodSync(join(this.#bin, name), 0o755);
  }

  /** Hides this program from scripts, wherever it is on this machine. */
  lacks(name: string): void {
    this.#lacking.add(name);
  }

  /**
   * Scripts see only the processes, mounts and containers below this directory.
   * They end none of them: `end-process` replaces `kill`.
   */
  hidesProcesses(): void {
    this.#hidesProcesses = true;
  }

  /** Moves these directories below this one too. */
  moves(...directories: readonly string[]): void {
    this.#moved = new RegExp(`(?<![\\w/.-])(${directories.join('|')})(?=[/ ;"']|$)`, 'gm');
  }

  calls(): readonly string[] {
    return linesOf(this.read('calls'));
  }

  read(...parts: readonly string[]): string {
    return readFileSync(this.at(...parts), 'utf8');
  }

  /** Recorded changes, without created directories. */
  ledger(): readonly LedgerLine[] {
    return this.wholeLedger().filter(({ what }) => what !== 'directory');
  }

  wholeLedger(): readonly LedgerLine[] {
    return linesOf(this.read('state', 'ledger.jsonl')).map((line) => JSON.parse(line) as LedgerLine);
  }

  /** The script that the host would get, with its directories below this one. */
  scriptOf(actions: readonly Planned<Action>[]): string {
    const { script } = compileActions(actions, this.cluster);
    return [...this.#lacking]
      .reduce((shell, name) => shell.replaceAll(`command -v ${name} `, 'false '), this.#below(script))
      .replace(/^export PATH=.*$/gm, `export PATH=${this.#path()}`);
  }

  /** The ledger, compared with the files below this directory. */
  ledgerFacts(): LedgerFacts {
    return parseLedger(this.look(LEDGER_STATE));
  }

  /** The output of shell that only looks. */
  look(shell: string): string {
    return spawnSync('sh', ['-c', this.#below(shell, true)], { encoding: 'utf8', env: { PATH: this.#path() } }).stdout;
  }

  #path(): string {
    return `${this.#bin}:/usr/bin:/bin`;
  }

  #below(shell: string, hidesProcesses = this.#hidesProcesses): string {
    const below = shell
      .replaceAll(STATE_DIR, this.at('state'))
      .replaceAll(TREES, (tree) => this.at(tree))
      .replaceAll(new RegExp(`(?<=mkdir .* |^MANIFESTS_DIR=)${MANIFESTS_DIR}$`, 'gm'), this.at(MANIFESTS_DIR))
      .replaceAll(STORE_DIR, this.at('store'))
      .replaceAll(ROLLBACK_UNIT, this.at('way-back.service'))
      .replaceAll(ROLLBACK_LINK, this.at('wants', 'way-back.service'))
      .replaceAll(AUTHORITY_FILE, this.at(AUTHORITY_FILE))
      .replaceAll(/\/(proc\/sys|usr\/sbin|sys\/class)\//g, `${this.path}/$1/`);
    const moved = this.#moved === undefined ? below : below.replaceAll(this.#moved, `${this.path}$1`);
    return hidesProcesses ? this.#hidden(moved) : moved;
  }

  /** Hides the processes of this machine, because there may be many. */
  #hidden(shell: string): string {
    return shell
      .replaceAll(
        /(?<![\w-])\/(proc\/\[0-9\]\*|proc\/self\/|proc\/\$pid\/|sys\/fs\/cgroup\/|run\/netns\/)/g,
        `${this.path}/$1`,
      )
      .replaceAll(TASKS_DIR, this.at(TASKS_DIR))
      .replaceAll(RUNTIME_SOCKET, this.at(RUNTIME_SOCKET))
      .replaceAll('kill -9', 'end-process');
  }

  /** Runs the actions for real, as one step. */
  run(actions: readonly Planned<Action>[], values: Readonly<Record<string, string>> = {}): CompiledRun {
    const { status, stdout } = spawnSync('sh', this.#prepare(actions, values), { ...this.#options, encoding: 'utf8' });
    return runOf(status, stdout);
  }

  /** Like `run`, but lets a server in this process answer meanwhile. */
  async runBeside(
    actions: readonly Planned<Action>[],
    values: Readonly<Record<string, string>> = {},
    signal?: AbortSignal,
  ): Promise<CompiledRun> {
    const child = spawn('sh', this.#prepare(actions, values), {
      ...this.#options,
      stdio: ['ignore', 'pipe', 'ignore'],
      signal,
    });
    let stdout = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => void (stdout += text));
    const [status] = (await once(child, 'close')) as [number | null];
    return runOf(status, stdout);
  }

  get #options(): { readonly env: NodeJS.ProcessEnv; readonly cwd: string } {
    return { env: { KW_IN: this.#inputs, KW_NONCE: NONCE, KW_RUN: RUN_ID, HOME: this.path }, cwd: '/' };
  }

  #prepare(actions: readonly Planned<Action>[], values: Readonly<Record<string, string>>): string[] {
    // As on a host, each script gets a new directory.
    rmSync(this.#inputs, { recursive: true });
    mkdirSync(this.#inputs);
    for (const input of compileActions(actions).inputs)
      writeFileSync(join(this.#inputs, inputName(input)), values['text' in input ? input.text : input.slot] ?? '');
    const script = `exec 2>&1\n${this.scriptOf(actions)}`;
    // Linux takes no argument of more than 128 KiB.
    if (Buffer.byteLength(script) < 128 * 1024) return ['-c', script];
    writeFileSync(this.at('script.sh'), script);
    return [this.at('script.sh')];
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}

function runOf(status: number | null, stdout: string): CompiledRun {
  const lines = linesOf(stdout).map((line) => ({ line, marker: parseMarker(line, NONCE) }));
  return {
    exitCode: status,
    markers: lines.flatMap(({ marker }) => marker ?? []),
    output: lines.flatMap(({ line, marker }) => (marker === undefined ? [line] : [])),
  };
}

/** Scripts wait until their files are on the disk. On a busy disk, this would cost seconds and test nothing more. */
function inMemory(): string {
  const memory = '/dev/shm';
  return existsSync(memory) ? memory : tmpdir();
}

function linesOf(text: string): readonly string[] {
  return text.split('\n').filter((line) => line !== '');
}
