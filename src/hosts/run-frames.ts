import { encodeRunName } from '../shell/run-name.ts';
import { newNonce } from './contact.ts';
import type { Frame } from './frame.ts';
import type { HostPrograms } from './host-programs.ts';
import type { RunRequest } from './host.ts';

/** Builds a frame for each try, with the nonce of its answer and the first byte of output to send. */
export type RunFrame = (nonce: string, offset: number) => Frame;

/** Starts a detached run. The markers have a separate nonce for the run, which the host stores. */
export function startFrame(programs: HostPrograms, request: RunRequest): RunFrame {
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

export function followFrame(programs: HostPrograms, runId: string, stepId: string): RunFrame {
  const words = [encodeRunName(runId), encodeRunName(stepId)];
  return (nonce, offset) => ({ program: programs.follow, words: [nonce, ...words, offset] });
}

/** Runs a script within the connection. */
export function attachedFrame(programs: HostPrograms, request: RunRequest): RunFrame {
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
