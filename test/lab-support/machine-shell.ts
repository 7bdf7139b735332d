import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomUUID } from 'node:crypto';

export interface Answer {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface Question {
  readonly deadlineMs: number;
  /** Receives each complete line of standard output, without empty ones. */
  readonly onLine?: ((line: string) => void) | undefined;
}

/**
 * A shell on a machine for one script after another. A new ssh for each question would cost more processor time than
 * most questions, and a test that watches a cluster must not slow it down.
 */
export class MachineShell {
  readonly #child: ChildProcessWithoutNullStreams;
  #isOpen = true;

  constructor(arguments_: readonly string[]) {
    this.#child = spawn('ssh', arguments_, { stdio: ['pipe', 'pipe', 'pipe'] });
    this.#child.stdout.setEncoding('utf8');
    this.#child.stderr.setEncoding('utf8');
    // The answer shows the result.
    this.#child.stdin.on('error', () => undefined);
    this.#child.once('close', () => (this.#isOpen = false));
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Lets this process end while no question is open. */
  rest(): void {
    this.#refer('unref');
  }

  /** Runs a script in a shell of its own. Returns its exit code, or -1 if it took too long or its shell ended. */
  run(script: string, { deadlineMs, onLine }: Question): Promise<Answer> {
    this.#refer('ref');
    const mark = randomUUID();
    const out = new Marked(mark, onLine);
    const errors = new Marked(mark);
    return new Promise((resolve, reject) => {
      const { stdout, stderr, stdin } = this.#child;
      const end = (exitCode: number): void => {
        deadline.removeEventListener('abort', kill);
        stdout.off('data', onOut);
        stderr.off('data', onErrors);
        this.#child.off('close', onClose).off('error', reject);
        resolve({ exitCode, stdout: out.text, stderr: errors.text });
      };
      const check = (): void => {
        if (out.after !== undefined && errors.after !== undefined) end(Number(out.after));
      };
      const onOut = (chunk: string): void => (out.add(chunk), check());
      const onErrors = (chunk: string): void => (errors.add(chunk), check());
      const onClose = (code: number | null): void => end(code ?? -1);
      const kill = (): void => void this.#child.kill('SIGKILL');
      const deadline = AbortSignal.timeout(deadlineMs);
      deadline.addEventListener('abort', kill);
      stdout.on('data', onOut);
      stderr.on('data', onErrors);
      this.#child.once('close', onClose).once('error', reject);
      stdin.write(
        `sh -s <<'${mark}'\n${script}\n${mark}\nprintf '\\n%s %s\\n' ${mark} $?; printf '\\n%s -\\n' ${mark} >&2\n`,
      );
    });
  }

  #refer(how: 'ref' | 'unref'): void {
    this.#child[how]();
    for (const stream of [this.#child.stdin, this.#child.stdout, this.#child.stderr])
      (stream as unknown as Record<typeof how, () => void>)[how]();
  }
}

/** Reads one stream up to its mark. */
class Marked {
  readonly #mark: string;
  readonly #onLine: ((line: string) => void) | undefined;
  #chunks = '';
  #told = 0;
  /** The word after the mark, as soon as it has arrived. */
  after: string | undefined;

  constructor(mark: string, onLine?: (line: string) => void) {
    this.#mark = mark;
    this.#onLine = onLine;
  }

  get text(): string {
    return this.#chunks;
  }

  add(chunk: string): void {
    const from = Math.max(0, this.#chunks.length - this.#mark.length - 1);
    this.#chunks += chunk;
    const at = this.#chunks.indexOf(`\n${this.#mark} `, from);
    const end = at === -1 ? -1 : this.#chunks.indexOf('\n', at + 1);
    if (end !== -1) {
      this.after = this.#chunks.slice(at + this.#mark.length + 2, end);
      this.#chunks = this.#chunks.slice(0, at);
    }
    this.#tellLines();
  }

  #tellLines(): void {
    if (this.#onLine === undefined) return;
    for (let end = this.#chunks.indexOf('\n', this.#told); end !== -1; end = this.#chunks.indexOf('\n', this.#told)) {
      if (end > this.#told) this.#onLine(this.#chunks.slice(this.#told, end));
      this.#told = end + 1;
    }
  }
}
