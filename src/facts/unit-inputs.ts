import type { FileFact } from './host-facts.ts';

/**
 * Value of `UnitFact.startedWith` in predicted facts, if a step starts the unit with inputs that are not known before.
 */
export const STARTED_LATER = 'known after the step';

/**
 * One line of a unit's record, in the format of `record-inputs` on the host: `PATH sha256`,
 * `PATH link:TARGET` or `PATH absent`.
 */
function inputLine(path: string, file: FileFact): string | undefined {
  if (file.type === 'later') return undefined;
  if (file.type === 'file') return `${path} ${file.sha256}`;
  return file.type === 'link' ? `${path} link:${file.target}` : `${path} absent`;
}

/**
 * The record that a unit would get if it started now. Undefined if the content of a file is known only after a step.
 */
export function inputsRecord(inputs: readonly (readonly [path: string, file: FileFact])[]): string | undefined {
  const lines = inputs.map(([path, file]) => inputLine(path, file));
  return lines.some((line) => line === undefined) ? undefined : `${lines.join('\n')}\n`;
}
