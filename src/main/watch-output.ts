import { exitCodes } from '../errors/codes.ts';

/** The part of `process` that output goes to. */
export interface OutputProcess {
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  exitCode?: number | string | null | undefined;
  on(event: 'exit', listener: () => void): unknown;
}

export interface OutputStream {
  on(event: 'error', listener: (error: NodeJS.ErrnoException) => void): unknown;
  write(text: string): unknown;
}

/**
 * Keeps the process running if its output cannot be written. A reader that ends early (`| head`) is not an error. Other
 * lost output, for example on a full disk, is reported at the end, and the command fails. A failure of the last output
 * is known only when the process ends. Returns whether standard output still has a reader, as far as is known, because
 * node's own stream forgets failed writes.
 */
export function watchOutput(process: OutputProcess): () => boolean {
  const { stdout, stderr } = process;
  let lost: NodeJS.ErrnoException | undefined;
  let isRead = true;
  stdout.on('error', (error) => {
    if (error.code === 'EPIPE') isRead = false;
    else lost ??= error;
  });
  // There is no stream left to report this.
  stderr.on('error', () => undefined);
  process.on('exit', () => {
    if (lost === undefined) return;
    stderr.write(`error: standard output could not be written (${lost.message}). The output is incomplete\n`);
    if (Number(process.exitCode ?? exitCodes.ok) === exitCodes.ok) process.exitCode = exitCodes.usage;
  });
  return () => isRead;
}
