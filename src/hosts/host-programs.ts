import type { HostLayout } from '../shell/remote-paths.ts';
import { attachedProgram } from './programs/attached.ts';
import { downloadProgram } from './programs/download.ts';
import { fetchProgram } from './programs/fetch.ts';
import { followProgram } from './programs/follow.ts';
import { lockProgram, unlockProgram } from './programs/lock.ts';
import { readProgram } from './programs/read.ts';
import { relayProgram } from './programs/relay.ts';
import { reportLoginProgram } from './programs/report-login.ts';
import { runnerProgram } from './programs/runner.ts';
import { shareProgram, unshareProgram } from './programs/share.ts';
import { startProgram } from './programs/start.ts';
import { uploadProgram } from './programs/upload.ts';

/** The constant shell programs, one per operation. They are built once per layout. */
export interface HostPrograms {
  readonly read: string;
  readonly relay: string;
  readonly start: string;
  /** The program of the transient unit. `start` writes it into the run's directory. */
  readonly runner: string;
  readonly follow: string;
  readonly reportLogin: string;
  readonly attached: string;
  readonly upload: string;
  readonly download: string;
  readonly share: string;
  readonly fetch: string;
  readonly unshare: string;
  readonly lock: string;
  readonly unlock: string;
}

export function hostPrograms(layout: HostLayout): HostPrograms {
  return {
    read: readProgram(layout),
    relay: relayProgram(layout),
    start: startProgram(layout),
    runner: runnerProgram(layout),
    follow: followProgram(layout),
    reportLogin: reportLoginProgram(layout),
    attached: attachedProgram(layout),
    upload: uploadProgram(layout),
    download: downloadProgram(layout),
    share: shareProgram(layout),
    fetch: fetchProgram(layout),
    unshare: unshareProgram(layout),
    lock: lockProgram(layout),
    unlock: unlockProgram(layout),
  };
}
