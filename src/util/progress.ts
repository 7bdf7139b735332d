/** Of something that the user should know, although the command goes on. */
export type ProgressSeverity = 'warning' | 'notice';

/** A text without a severity says what the command is doing. */
export type OnProgress = (text: string, severity?: ProgressSeverity) => void;

/** For an output that has only lines of text. */
export function asLines(write: (line: string) => unknown): OnProgress {
  return (text, severity) => void write(severity === undefined ? text : `${severity}: ${text}`);
}
