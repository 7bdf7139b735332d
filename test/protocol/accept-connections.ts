// Replaces systemd: runs the service of a socket unit with `Accept=yes` for each connection, as its files say.
import { execFileSync, spawn } from 'node:child_process';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';

const [units = '', socketUnit = '', pidFile = ''] = process.argv.slice(2);

function settingOf(unit: string, name: string): string {
  return new RegExp(`^${name}=-?(.*)$`, 'm').exec(readFileSync(join(units, unit), 'utf8'))?.[1] ?? '';
}

function tell(text: string): void {
  writeFileSync(`${pidFile}.new`, text);
  renameSync(`${pidFile}.new`, pidFile);
}

const [address = '', port = ''] = settingOf(socketUnit, 'ListenStream').split(':');
const [program = '', ...words] = settingOf(socketUnit.replace('.socket', '@.service'), 'ExecStart').split(' ');

/** Like systemd, if it may: the service cannot read files of root. */
const isRoot = process.getuid?.() === 0;
const uid = isRoot
  ? Number(
      execFileSync('id', ['-u', settingOf(socketUnit.replace('.socket', '@.service'), 'User')], { encoding: 'utf8' }),
    )
  : undefined;

const server = createServer({ allowHalfOpen: true }, (socket) => {
  const child = spawn(program, words, {
    stdio: ['pipe', 'pipe', 'ignore'],
    env: { REMOTE_ADDR: socket.remoteAddress },
    ...(uid !== undefined && { uid }),
  });
  for (const stream of [socket, child.stdin]) stream.on('error', () => undefined);
  socket.pipe(child.stdin);
  child.stdout.pipe(socket);
  socket.on('close', () => child.kill());
});
server.on('error', () => {
  tell('failed');
  process.exit(1);
});
server.listen(Number(port), address, () => tell(String(process.pid)));
process.on('SIGTERM', () => {
  rmSync(pidFile, { force: true });
  process.exit(0);
});
