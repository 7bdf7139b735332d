import type { ArtifactName } from './artifact.ts';

/** `unproven` is a remark about one file. The artifact continues. */
export type ArtifactPhase = 'waiting' | 'downloading' | 'unproven' | 'building' | 'packing' | 'ready';

/** Phases in which every detail is reported. */
const TOLD_WHOLE: readonly ArtifactPhase[] = ['waiting', 'unproven'];

/** Progress of one artifact. */
export interface ArtifactEvent {
  readonly artifact: ArtifactName;
  readonly phase: ArtifactPhase;
  readonly detail?: string;
  /** Time since the first event of this artifact. */
  readonly elapsedMs: number;
}

export type Report = (artifact: ArtifactName, phase: ArtifactPhase, detail?: string) => void;

/** There may be hundreds of details a second. One per interval is enough to show progress. */
const DETAIL_INTERVAL_MS = 1000;

interface Seen {
  readonly firstMs: number;
  readonly phase: ArtifactPhase;
  readonly toldMs: number;
}

/**
 * Turns reports into events. It sends the first report of each phase at once, and further details at intervals.
 * `clock` returns milliseconds.
 */
export function reporter(
  onProgress: ((event: ArtifactEvent) => void) | undefined,
  clock: () => number = () => performance.now(),
): Report {
  const seen = new Map<ArtifactName, Seen>();
  return (artifact, phase, detail) => {
    const now = clock();
    const before = seen.get(artifact);
    // These phases report each detail only once, so none may be lost.
    if (before?.phase === phase && !TOLD_WHOLE.includes(phase) && now - before.toldMs < DETAIL_INTERVAL_MS) return;
    const firstMs = before?.firstMs ?? now;
    seen.set(artifact, { firstMs, phase, toldMs: now });
    onProgress?.({ artifact, phase, ...(detail !== undefined && { detail }), elapsedMs: Math.round(now - firstMs) });
  };
}
