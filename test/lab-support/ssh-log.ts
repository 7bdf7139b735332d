import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { programOf } from './program-of.ts';

/**
 * Runs in place of ssh, and notes the machine of each remote command.
 * `-M` marks the shared connection itself.
 */
const WRAPPER = `#!/bin/sh
kind=session target=
for word; do
  case "$word" in
    -M) kind=connection ;;
  esac
  [ "$before" != -- ] || { target=$word; break; }
  before=$word
done
# Without a target, ssh only prints something about itself.
[ -n "$target" ] || kind=local
printf '%s %s\\n' "$kind" "$target" >> "$KW_SSH_LOG"
exec "$KW_SSH" "$@"
`;

/** The requests of kubewright to machines during a run, counted by the ssh processes that it starts. */
export interface SshLog {
  /** For kubewright's environment. */
  readonly env: Readonly<Record<string, string>>;
  /** Remote commands by address. */
  readonly roundTrips: () => Readonly<Record<string, number>>;
  /** Number of ssh processes that would have reached a machine. */
  readonly count: () => number;
}

/** Prepares a log of each ssh of a run in `directory`. */
export function logSsh(directory: string): SshLog {
  const bin = join(directory, 'bin');
  const log = join(directory, 'ssh.log');
  mkdirSync(bin, { recursive: true });
  writeFileSync(join(bin, 'ssh'), WRAPPER);
  chmodSync(join(bin, 'ssh'), 0o755);
  const path = process.env['PATH'] ?? '';
  const lines = (): readonly string[] =>
    (existsSync(log) ? readFileSync(log, 'utf8').split('\n') : []).filter(
      (line) => line !== '' && !line.startsWith('local '),
    );
  return {
    env: { PATH: `${bin}${delimiter}${path}`, KW_SSH: programOf('ssh'), KW_SSH_LOG: log },
    count: () => lines().length,
    roundTrips: () => {
      const targets = lines().flatMap((line) => (line.startsWith('session ') ? [line.slice('session '.length)] : []));
      return Object.fromEntries(
        [...new Set(targets)].map((target) => [target, targets.filter((each) => each === target).length]),
      );
    },
  };
}
