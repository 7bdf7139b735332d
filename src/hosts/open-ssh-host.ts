import { AppError } from '../errors/app-error.ts';
import { LOGIN_SECONDS } from '../shell/markers.ts';
import { encodeRunName } from '../shell/run-name.ts';
import { ask, type Answer } from './ask.ts';
import { contactAgain, newNonce, type Request } from './contact.ts';
import { downloadFile } from './download-host.ts';
import type { Frame } from './frame.ts';
import type { HostPrograms } from './host-programs.ts';
import type { Fence, Host, LockAnswer, LockHolder, ReadOptions, RunName, RunRequest } from './host.ts';
import { hungError, loadHint, type Patience } from './patience.ts';
import { runJob } from './run-host.ts';
import { parseLockFile } from './run-outcome.ts';
import { closeShare, fetchFiles, openShare } from './share-host.ts';
import type { SshLink } from './ssh-link.ts';
import { StallWatch } from './stall-watch.ts';
import { LONGEST_TIMER_MS, scaled } from './timeout-factor.ts';
import { uploadBlob } from './upload-host.ts';

/**
 * A machine that is reached with the system's OpenSSH. An abort stops only the following of a run.
 * A detached script continues on the host. `follow` finds it again, and so does `run` with the same run and step.
 */
export function openSshHost(link: SshLink, programs: HostPrograms, patience: Patience): Host {
  const { reconnectMs, loginMs, lockMs, endMs, followMs } = patience;
  const caller = { link, programs, stallMs: patience.stallMs };
  return {
    target: link.target,
    traffic: () => link.meter.traffic(),
    connectAhead: (signal) => link.connectAhead(signal),
    stayConnected: (signal) => link.stayConnected(signal),
    isConnected: () => link.isConnected,
    endAccepting: () => link.keys.endAccepting(),
    forward: (port, signal) => link.forward(port, signal),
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

/** A restarted sshd or network may need a moment. The tries end before the script stops waiting for them. */
const TRIES_MS = (LOGIN_SECONDS * 1000) / 2;
const REPORT_MS = 5000;

/**
 * Opens another connection, becomes root, and tells the running script so. If that fails, it tells the script over the
 * old connection, so that the node need not wait. A rejected login is tried only once, because more could lock it.
 */
async function logInAgain(link: SshLink, program: string, run: RunName, signal: AbortSignal): Promise<void> {
  const report =
    (word: 'yes' | 'no'): Request =>
    (nonce) => ({ program, words: [nonce, encodeRunName(run.runId), encodeRunName(run.stepId), word] });
  const fresh = link.another();
  try {
    await using contact = await contactAgain({ link: fresh, signal, request: report('yes') }, scaled(TRIES_MS));
    if (contact.first.type !== 'ended') throw new AppError('remote-failed', `${link.target.name} gave another answer`);
  } catch (error) {
    const inTime = AbortSignal.any([signal, AbortSignal.timeout(scaled(REPORT_MS))]);
    // Without the report, the script goes back when its wait ends.
    await ask({ link, signal: inTime, request: report('no') }).catch(() => undefined);
    throw error;
  } finally {
    await fresh.close();
  }
}

/** Time for the answer to arrive, in addition to the script's deadline on the host. */
const SLACK_MS = 10_000;

interface Reading extends ReadOptions {
  /** See `Patience`. */
  readonly loginMs: number;
}

/**
 * Runs a script that changes nothing. Throws `remote-failed` if its exit code is not 0 or if it takes too long.
 * The script's time starts when the host starts it. The connection and the login have their own limits.
 */
async function readHost(
  link: SshLink,
  program: string,
  script: string,
  { signal, timeoutMs, loginMs, onSent }: Reading,
): Promise<string> {
  const secs = Math.max(1, Math.ceil(timeoutMs / 1000));
  using late = new StallWatch(loginMs);
  late.goesOn(Number.POSITIVE_INFINITY);
  let hasBegun = false;
  const onStage = (stage: 'sent' | 'begun'): void => {
    if (stage === 'sent') onSent?.();
    hasBegun = stage === 'begun';
    late.goesOn(hasBegun ? timeoutMs + scaled(SLACK_MS) - loginMs : 0);
  };
  const request: Request = (nonce) => ({ program, words: [nonce, secs], texts: [script] });
  const answer = await ask({ link, signal: AbortSignal.any([signal, late.signal]), onStage, request }).catch(
    (error: unknown) => {
      if (!late.signal.aborted || signal.aborted) throw error;
      throw hasBegun
        ? tooLate(link, secs)
        : hungError(link.target, `did not start a command within ${loginMs / 1000} s`);
    },
  );
  if (answer.outcome === 'exited 0') return answer.output.toString('utf8');
  if (answer.outcome === 'deadline') throw tooLate(link, secs);
  throw new AppError(
    'remote-failed',
    `a script on ${link.target.name} ended with exit code ${answer.outcome.replace('exited ', '')}`,
    { details: answer.remarks },
  );
}

function tooLate({ target }: SshLink, secs: number): AppError {
  return new AppError('remote-failed', `a script on ${target.name} did not end within ${secs} s`, {
    retry: 'safe',
    hint: loadHint(target),
  });
}

/** Builds a frame for each try, with the nonce of its answer and the first byte of output to send. */
export type RunFrame = (nonce: string, offset: number) => Frame;

/** Starts a detached run. The markers have a separate nonce for the run, which the host stores. */
function startFrame(programs: HostPrograms, request: RunRequest): RunFrame {
  const { runId, token } = request.fence;
  const [run, step] = [encodeRunName(runId), encodeRunName(request.stepId)];
  const unit = `kubewright-${run}-${step}.service`;
  const markers = newNonce();
  // The host adds a first field with its time to this object, see `kw_receive`.
  const meta = JSON.stringify({ runId, stepId: request.stepId, token, unit, nonce: markers }).slice(1);
  return (nonce, offset) => ({
    program: programs.start,
    words: [nonce, run, step, unit, token, markers, seconds(request), offset],
    texts: [programs.runner, meta, request.script],
    inputs: request.inputs,
  });
}

function followFrame(programs: HostPrograms, runId: string, stepId: string): RunFrame {
  const words = [encodeRunName(runId), encodeRunName(stepId)];
  return (nonce, offset) => ({ program: programs.follow, words: [nonce, ...words, offset] });
}

/** Runs a script within the connection. */
function attachedFrame(programs: HostPrograms, request: RunRequest): RunFrame {
  const { runId, token } = request.fence;
  return (nonce) => ({
    program: programs.attached,
    words: [nonce, encodeRunName(runId), token, newNonce(), seconds(request)],
    texts: [request.script],
    inputs: request.inputs,
  });
}

function seconds(request: RunRequest): number {
  return Math.max(1, Math.ceil(request.deadlineMs / 1000));
}

/** No run can have this name. */
const OVER_NONE = '-';

/** A request about the lock of a host. */
export interface LockCall {
  readonly link: SshLink;
  readonly programs: HostPrograms;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

/**
 * Takes or renews the lock. It sends a duration instead of a time, and the host calculates the expiry with its own
 * clock. The clocks of workstations and hosts may differ.
 */
async function lockHost(call: LockCall, holder: LockHolder, over?: string): Promise<LockAnswer> {
  const { link, programs } = call;
  const ttl = Math.max(0, Math.ceil((Date.parse(holder.expires) - Date.now()) / 1000));
  const words = [encodeRunName(holder.runId), holder.token, ttl, over === undefined ? OVER_NONE : encodeRunName(over)];
  const answer = await askInTime(call, (nonce) => ({
    program: programs.lock,
    words: [nonce, ...words],
    texts: [JSON.stringify(holder)],
  }));
  const [reason = '', before = ''] = answer.outcome.split(' ', 2);
  if (reason === 'taken') return { taken: true, ...(before !== '' && { before: Number(before) }) };
  if (reason !== 'held' && reason !== 'outnumbered')
    throw new AppError('remote-failed', `${link.target.name} could not take its lock: ${answer.outcome}`, {
      details: answer.remarks,
    });
  return {
    taken: false,
    held: reason === 'held',
    holder: parseLockFile(answer.outcome.slice(reason.length + 1), link.target.name),
  };
}

/** Releases the lock. If another run has it by now, nothing changes. */
async function unlockHost(call: LockCall, fence: Fence): Promise<void> {
  await askInTime(call, (nonce) => ({
    program: call.programs.unlock,
    words: [nonce, encodeRunName(fence.runId), fence.token],
  }));
}

/** Throws `host-unreachable` if the host is connected but does not answer. */
async function askInTime({ link, signal, timeoutMs }: LockCall, request: Request): Promise<Answer> {
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    return await ask({ link, signal: AbortSignal.any([signal, timeout]), request });
  } catch (error) {
    if (!timeout.aborted || signal.aborted) throw error;
    throw hungError(link.target, `did not return its lock within ${timeoutMs / 1000} s`);
  }
}
