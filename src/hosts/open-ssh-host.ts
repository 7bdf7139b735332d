import { ApiClient } from './api-client.ts';
import { downloadFile } from './download-host.ts';
import type { HostPrograms } from './host-programs.ts';
import type { Host } from './host.ts';
import { lockHost, unlockHost } from './lock-host.ts';
import { logInAgain } from './log-in-again.ts';
import { openRelay } from './open-relay.ts';
import type { Patience } from './patience.ts';
import { readHost } from './read-host.ts';
import { attachedFrame, followFrame, startFrame } from './run-frames.ts';
import { runJob } from './run-host.ts';
import { closeShare, fetchFiles, openShare } from './share-host.ts';
import type { SshLink } from './ssh-link.ts';
import { LONGEST_TIMER_MS, scaled } from './timeout-factor.ts';
import { uploadBlob } from './upload-host.ts';

/**
 * A machine that is reached with the system's OpenSSH. An abort stops only the following of a run.
 * A detached script continues on the host. `follow` finds it again, and so does `run` with the same run and step.
 */
export function openSshHost(link: SshLink, programs: HostPrograms, patience: Patience): Host {
  const { reconnectMs, loginMs, lockMs, endMs, followMs } = patience;
  const caller = { link, programs, stallMs: patience.stallMs };
  const client = new ApiClient(link, patience.idleMs, (login, signal) =>
    openRelay({ link, program: programs.relay, loginMs }, login, signal),
  );
  return {
    target: link.target,
    traffic: () => link.meter.traffic(),
    connectAhead: (signal) => link.connectAhead(signal),
    stayConnected: (signal) => link.stayConnected(signal),
    isConnected: () => link.isConnected,
    endAccepting: () => link.keys.endAccepting(),
    forward: (port, signal) => link.forward(port, signal),
    api: (call, options) => client.send(call, { ...options, timeoutMs: scaled(options.timeoutMs) }),
    read: (script, options) =>
      readHost(link, programs.read, script, { ...options, timeoutMs: scaled(options.timeoutMs), loginMs }),
    run: (given, signal) => {
      const request = { ...given, deadlineMs: scaled(given.deadlineMs) };
      const { fence, stepId } = request;
      // Before the script starts, the host may wait equally long for the previous script to end.
      const hungMs = Math.min(2 * request.deadlineMs + endMs, LONGEST_TIMER_MS);
      if (request.mode === 'attached')
        return runJob(
          { link, stepId, reconnectMs, hungMs, start: attachedFrame(programs, request), follow: undefined },
          signal,
        );
      return runJob(
        {
          link,
          stepId,
          reconnectMs,
          hungMs,
          start: startFrame(programs, request),
          follow: followFrame(programs, fence.runId, stepId),
        },
        signal,
      );
    },
    follow: ({ runId, stepId }, signal) =>
      runJob(
        { link, stepId, reconnectMs, hungMs: followMs, start: undefined, follow: followFrame(programs, runId, stepId) },
        signal,
      ),
    logInAgain: (run, signal) => logInAgain(link, programs.reportLogin, run, signal),
    upload: (blob, options) => uploadBlob({ ...options, link, blob, patience, program: programs.upload }),
    share: (request, signal) => openShare(caller, request, signal),
    unshare: (runId, signal) => closeShare(caller, runId, signal),
    fetch: (request) => fetchFiles(caller, request),
    download: (script, options) =>
      downloadFile(
        {
          ...options,
          timeoutMs: scaled(options.timeoutMs),
          link,
          program: programs.download,
          stallMs: patience.stallMs,
        },
        script,
      ),
    lock: (holder, signal, over) => lockHost({ link, programs, signal, timeoutMs: lockMs }, holder, over),
    unlock: (fence, signal) => unlockHost({ link, programs, signal, timeoutMs: lockMs }, fence),
  };
}
