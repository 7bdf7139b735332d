import { count } from '../util/count.ts';

/** Only a line that starts with a fence can end the block. Four spaces before such a line make it text again. */
export function codeBlock(text: string, mostCharacters = Infinity): string {
  const lines = text
    .trimEnd()
    .split('\n')
    .map((line) => (/^[ \t]{0,3}```/.test(line) ? `    ${line}` : line));
  let size = 0;
  const shown = lines.filter((line) => (size += line.length + 1) <= mostCharacters);
  const rest = lines.length - shown.length;
  return [
    '```text',
    ...shown,
    '```',
    ...(rest === 0 ? [] : ['', `Not shown: ${count(rest, 'line')}. To see all, run \`kubewright plan --details\`.`]),
  ].join('\n');
}
