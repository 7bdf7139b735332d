import type { StatusJson, StatusNodeJson } from '../../contract/status.ts';
import { nodeStateWords } from '../../render/node-state.ts';
import { byName } from '../parts/by-name.ts';
import type { Tone } from '../parts/surfaces.tsx';

const SOON_DAYS = 30;

export interface NodeHealth {
  readonly node: StatusNodeJson;
  readonly tone: Tone;
  /** As in `kubewright status`: the state, then its causes. */
  readonly words: readonly string[];
}

export function healthOfNodes({ nodes, via }: StatusJson): readonly NodeHealth[] {
  const ordered = nodes.toSorted((a, b) => byName(a.role, b.role) || byName(a.name, b.name));
  return ordered.map((node) => {
    const words = nodeStateWords(node, via !== null);
    return { node, words, tone: toneOf(node, words) };
  });
}

function toneOf(
  { ready, reached, inFile, joinedByOthers, components }: StatusNodeJson,
  words: readonly string[],
): Tone {
  if (ready === null) return inFile && !reached ? 'bad' : 'quiet';
  if (!ready) return 'bad';
  return words.length > (joinedByOthers === true ? 2 : 1) || components.some(({ running }) => running === false)
    ? 'warn'
    : 'good';
}

export const toneOfExpiry = (daysLeft: number): Tone => (daysLeft < 0 ? 'bad' : daysLeft < SOON_DAYS ? 'warn' : 'good');
