/** Help of a command: one line for lists, and a text with examples for `--help`. */
export interface Description {
  readonly brief: string;
  /** Its first line describes the usual use. The others follow the examples. */
  readonly text?: string;
  /** At most five, the usual use first. */
  readonly examples: readonly [string, string?, string?, string?, string?];
  /** Replaces the generated usage line if that one is not clear enough. */
  readonly usage?: readonly string[];
}

/** A description in the form that stricli needs. */
export interface Docs {
  readonly brief: string;
  readonly fullDescription: string;
  readonly customUsage?: readonly string[];
}

/** Converts a description to the form that stricli needs. */
export function describeCommand({ brief, text, examples, usage }: Description): Docs {
  const [usual, ...details] = (text ?? `${brief.charAt(0).toUpperCase()}${brief.slice(1)}.`).split('\n');
  const fullDescription = [usual, ['EXAMPLES', ...examples].join('\n  '), details.join('\n')].join('\n\n').trimEnd();
  return { brief, fullDescription, ...(usage !== undefined && { customUsage: usage }) };
}
