import { known, type FactKey } from '../plan/fact.ts';
import { INIT_MARK } from '../shell/remote-paths.ts';
import { isFields } from '../util/fields.ts';
import type { View } from './snapshot.ts';

/**
 * A founder keeps this in its mark of init, from the end of its preparation until kubeadm has finished.
 * The mark is empty before that, in a restore, and in kubewright 0.6.0 and earlier.
 */
export interface FoundingRecord {
  /** `prepared`: its etcd member has never run, so it has no data of the cluster. */
  readonly stage: 'prepared' | 'started';
  /** The names of all founders. */
  readonly members: readonly string[];
  /** Values of the cluster file that cannot change once a founder has started, by their keys. */
  readonly fixed: Readonly<Record<string, string>>;
}

/** The stage has the first line to itself, because scripts read and change it. */
export const foundingText = ({ stage, members, fixed }: FoundingRecord): string =>
  `${stage}\n${JSON.stringify({ members, fixed })}\n`;

const isText = (value: unknown): value is string => typeof value === 'string';

function valueOf(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return undefined;
  }
}

export function parseFounding(text: string): FoundingRecord | undefined {
  const [stage, json = ''] = text.split('\n');
  if (stage !== 'prepared' && stage !== 'started') return undefined;
  const value = valueOf(json);
  if (!isFields(value)) return undefined;
  const { members, fixed } = value;
  if (!Array.isArray(members) || !members.every(isText) || !isFields(fixed)) return undefined;
  return { stage, members, fixed: Object.fromEntries(Object.entries(fixed).map(([key, of]) => [key, String(of)])) };
}

/** The text in the mark of init. Empty if there is no mark. */
export const initMarkKey: FactKey<View, string> = {
  key: 'record of a founding',
  pick: ({ host }) => {
    if (host.state !== 'known') return host;
    const mark = host.value.files[INIT_MARK];
    return known((mark?.type === 'file' && mark.text) || '');
  },
  show: (text) => parseFounding(text)?.stage ?? 'none',
};
