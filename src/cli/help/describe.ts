/** Help of a command: one line for lists, and a text with examples for `--help`. */
export interface Description {
  readonly brief: string;
  readonly text?: string;
  readonly examples: readonly string[];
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
  const sentence = text ?? `${brief.charAt(0).toUpperCase()}${brief.slice(1)}.`;
  const fullDescription = [sentence, '', 'EXAMPLES', ...examples.map((example) => `  ${example}`)].join('\n');
  return { brief, fullDescription, ...(usage !== undefined && { customUsage: usage }) };
}
