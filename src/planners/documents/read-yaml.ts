import { parse } from 'yaml';

export type Fields = Readonly<Record<string, unknown>>;

/**
 * Number of parsed texts that are kept. A plan reads the same few texts many times, and parsing is most of its work.
 */
const KEPT = 100;
const recent = new Map<string, unknown>();

/**
 * Parses a YAML or JSON text of a node or of the cluster.
 * Returns undefined if it cannot be read, so that one broken text does not block the plan for other nodes.
 */
export function readYaml(text: string): unknown {
  if (recent.has(text)) return recent.get(text);
  const value = frozen(parsed(text));
  const [oldest] = recent.keys();
  if (recent.size >= KEPT && oldest !== undefined) recent.delete(oldest);
  recent.set(text, value);
  return value;
}

/** Freezes the value, because several readers share it. */
function frozen(value: unknown): unknown {
  if (typeof value === 'object' && value !== null) for (const item of Object.values(Object.freeze(value))) frozen(item);
  return value;
}

function parsed(text: string): unknown {
  try {
    return parse(text, { logLevel: 'error' }) as unknown;
  } catch {
    // The caller reports that the text cannot be read.
    return undefined;
  }
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Whether the value is absent, or a list of such items. */
export function isListOf<T>(value: unknown, isOne: (each: unknown) => each is T): boolean {
  return value === undefined || value === null || (Array.isArray(value) && value.every(isOne));
}
