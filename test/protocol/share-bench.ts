import { chmodSync, existsSync, readFileSync, readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../../src/hosts/host.ts';
import type { OpenSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { program, startHostBench, type HostBench } from './host-bench.ts';

/** Replaces `systemd-run`, with the parts of a unit that sharing uses. */
const SYSTEMD_RUN = `#!/bin/sh
while [ "$#" -gt 0 ]; do
  case $1 in
    -p) shift; case $1 in ExecStartPre=*) before=\${1#ExecStartPre=} ;; \
ExecStopPost=*) after=\${1#ExecStopPost=} ;; esac ;;
    --unit=*) unit=\${1#--unit=} ;;
    --*) ;;
    *) break ;;
  esac
  shift
done
ran=$(dirname "$0")/../units; mkdir -p "$ran"
$before < /dev/null || { $after; exit 1; }
export ran unit after
setsid --fork sh -c '(echo $(exec sh -c "echo \\$PPID") > "$ran/$unit"; exec "$@"); \
$after; rm -f "$ran/$unit"' unit "$@" < /dev/null > /dev/null 2>&1
until [ -s "$ran/$unit" ]; do sleep 0.02; done
`;

/** Replaces `systemctl start` of a socket and `systemctl stop`. */
const SYSTEMCTL = `#!/bin/sh
ran=$(dirname "$0")/../units; mkdir -p "$ran"
what=$1; shift
case $what in
  start)
    setsid --fork ${process.execPath} \
${join(import.meta.dirname, 'accept-connections.ts')} \
"$(dirname "$0")/../systemd/system" "$1" "$ran/$1" < /dev/null > /dev/null 2>&1
    until [ -s "$ran/$1" ]; do sleep 0.02; done
    if [ "$(cat "$ran/$1")" = failed ]; then rm "$ran/$1"; exit 1; fi ;;
  stop)
    for unit; do
      [ -s "$ran/$unit" ] || continue
      kill "$(cat "$ran/$unit")"
      while [ -e "$ran/$unit" ]; do sleep 0.02; done
    done ;;
  *) exit 3 ;;
esac
`;

/** A host with its own loopback address, which can share files with others. */
export interface ShareBench extends HostBench {
  readonly host: Host;
  readonly address: string;
  /** The folder with its copies, if it shares files. */
  readonly copies: string;
  /** Units, processes and folders of the sharing on the host. */
  left(): readonly string[];
}

export async function startShareBench(address: string): Promise<ShareBench & { readonly opened: OpenSshHosts }> {
  const bench = await startHostBench();
  // The service that sends files runs as another user.
  chmodSync(bench.root, 0o755);
  program(bench.root, 'systemd-run', SYSTEMD_RUN);
  program(bench.root, 'systemctl', SYSTEMCTL);
  const opened = bench.open();
  const share = `${bench.layout.runDir}-share`;
  const folders = new Set<string>();
  const list = (path: string): readonly string[] => (existsSync(path) ? readdirSync(path) : []);
  return {
    ...bench,
    opened,
    host: opened.host,
    address,
    copies: join(share, 'files'),
    left: () => {
      if (existsSync(join(share, 'files'))) folders.add(readlinkSync(join(share, 'files')));
      return [
        ...list(share),
        ...list(join(bench.root, 'units')),
        ...list(join(bench.root, 'systemd', 'system')),
        ...list(join(bench.layout.runDir, 'share')),
        ...[...folders].filter((path) => existsSync(path)),
      ];
    },
    close: async () => {
      await opened[Symbol.asyncDispose]();
      for (const unit of list(join(bench.root, 'units'))) kill(readFileSync(join(bench.root, 'units', unit), 'utf8'));
      await bench.close();
    },
  };
}

function kill(pid: string): void {
  try {
    process.kill(Number(pid));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
