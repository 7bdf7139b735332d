import type { ArtifactEvent } from '../../artifacts/artifact-event.ts';

const SECOND_MS = 1000;
const DOWNLOAD_LINE_EVERY_MS = 5000;

/**
 * Reports the progress of artifacts, one line per change, and more during a long download.
 * Artifacts that were ready from the start are not mentioned.
 */
export function artifactNarrator(onLine: (line: string) => void): (event: ArtifactEvent) => void {
  const told = new Map<string, string>();
  const toldAtMs = new Map<string, number>();
  return (event) => {
    const { artifact, phase, detail = '', elapsedMs } = event;
    if (phase === 'unproven') return onLine(`${artifact}: ${detail}`);
    // A phase has hundreds of details, so only the phase is reported.
    // While an artifact waits, each new reason is reported.
    const news = phase === 'waiting' ? `waiting: ${detail}` : phase;
    const before = told.get(artifact);
    told.set(artifact, news);
    const isIdle = phase === 'waiting' && detail === '';
    const wasThere = phase === 'ready' && before === undefined;
    const isDue = phase === 'downloading' && elapsedMs - (toldAtMs.get(artifact) ?? 0) >= DOWNLOAD_LINE_EVERY_MS;
    if ((news === before && !isDue) || isIdle || wasThere) return;
    toldAtMs.set(artifact, elapsedMs);
    onLine(`${artifact}: ${wordsOf(event)}`);
  };
}

function wordsOf({ phase, detail, elapsedMs }: ArtifactEvent): string {
  if (phase === 'ready') return `ready after ${Math.round(elapsedMs / SECOND_MS)}s`;
  return detail === undefined ? phase : `${phase}: ${detail}`;
}
