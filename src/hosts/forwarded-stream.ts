import { Duplex } from 'node:stream';
import { AppError } from '../errors/app-error.ts';
import type { HostTarget } from './host.ts';
import { lastLines } from './ssh-failure.ts';
import { endSsh, sshEnd, type SshProcess } from './ssh-process.ts';

/** The streams of `ssh -W` as one. Destroying it ends ssh. */
export function forwardedStream(child: SshProcess, { name }: HostTarget, port: number): Duplex {
  const stream = new Duplex({
    read: () => void child.stdout.resume(),
    // The end of ssh explains a failed write.
    write: (chunk: Buffer, _encoding, done) => void child.stdin.write(chunk, () => done()),
    final: (done) => void child.stdin.end(() => done()),
    destroy: (error, done) => {
      endSsh(child);
      // The master has its own copies of the streams.
      child.stdin.destroy();
      child.stdout.destroy();
      done(error);
    },
  });
  child.stdin.on('error', () => undefined);
  child.stdout.on('data', (chunk: Buffer) => {
    if (!stream.push(chunk)) child.stdout.pause();
  });
  const failure = (stderr: string): AppError =>
    new AppError('host-unreachable', `${name} did not forward a connection to its port ${port}`, {
      details: lastLines(stderr),
    });
  sshEnd(child).then(
    ({ exitCode, stderr }) => (exitCode === 0 ? stream.push(null) : stream.destroy(failure(stderr))),
    (error: Error) => stream.destroy(error),
  );
  return stream;
}
