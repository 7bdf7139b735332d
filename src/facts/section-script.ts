import { command } from '../shell/quote.ts';
import { EXIT_ON_SIGNAL } from '../shell/signals.ts';
import { ASK_FUNCTION, askShell, type ApiQuestion } from './api/api-questions.ts';
import { plainLine } from './diagnosis/plain-line.ts';
import { endSection, packedShell } from './observe/packed-sections.ts';

/** One question of a script, and the shell whose output is the answer. Names must be safe as file names. */
export interface ScriptSection {
  readonly name: string;
  readonly shell: string;
}

/** Largest part of a file that a script reads as text. */
export const TEXT_LIMIT_BYTES = 65_536;

/**
 * Shell that makes `$d`, a directory in memory that is removed when the script ends. Without it, the script stops,
 * because its sections would write elsewhere. The directory's name contains the script's process id.
 * The next script can therefore remove the directory of a killed one.
 */
export const OWN_DIRECTORY = [
  'export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  'umask 077; [ -d /run/kubewright ] || mkdir -p /run/kubewright; d=/run/kubewright/read.$$',
  'for left in /run/kubewright/read.*; do',
  '  case ${left##*.} in',
  "    '*') ;;",
  // A dead process whose parent has not yet collected it has no `cwd`.
  '    *) [ "$left" != "$d" ] && [ -d "/proc/${left##*.}/cwd" ] || rm -rf "$left" ;;',
  '  esac',
  'done',
  // A section that was just starting can miss the signal, and write while `rm` runs. Under another name, it cannot.
  'kw_forget() { rm -rf "$d" 2> /dev/null || { mv "$d" "$d.$$" && rm -rf "$d.$$"; }; }',
  `trap 'trap "" HUP INT TERM PIPE; kw_forget' EXIT; ${EXIT_ON_SIGNAL}; mkdir "$d" || exit 1`,
].join('\n');

/** Shell that runs one section and keeps its output, errors and exit code as files in `$d`. */
export function runSection({ name, shell }: ScriptSection): string {
  return `( ( ${shell}\n) > "$d/${name}" 2> "$d/${name}.error" </dev/null; echo $? > "$d/${name}.exit" )`;
}

/**
 * Shell that prints all finished sections as one JSON object. `NAME` has the output, `NAME.error` the end of the error
 * output, if there is any, and `NAME.exit` the exit code as a number. The texts are in base64.
 * Only a section with error output costs processes of its own.
 */
export function printSections(names: readonly string[]): string {
  const all = command(...names);
  const outputs = `set --
for f in ${all}; do ${endSection('"$f"')} > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"`;
  return `printf '{'
for f in ${all}; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
${packedShell(outputs)}
printf '}\\n'`;
}

/** Questions to the API need `API_ACCESS`. */
export type Section = ScriptSection | ApiQuestion;

/** Shell that starts the sections in the background. */
function startSections(sections: readonly Section[]): string {
  const questions = sections.filter((section) => 'paths' in section);
  const shells = sections.filter((section) => 'shell' in section).map(runSection);
  const asking = questions.length === 0 ? [] : [`${ASK_FUNCTION}\n{ ${askShell(questions)}\n}`];
  return [...asking, ...shells].map((shell) => `${shell} &`).join('\n');
}

/**
 * Shell that runs the sections in parallel, then runs `after`, which may read the first results in `$d`.
 * It prints all answers.
 */
export function sectionsShell(sections: readonly Section[], after: readonly Section[] = []): string {
  const names = [...sections, ...after].map(({ name }) => name);
  return [startSections(sections), 'wait', startSections(after), 'wait', printSections(names)].join('\n');
}

/** A whole script that runs the sections in parallel. `before` is shell that runs first and may use `$d`. */
export function sectionScript(sections: readonly Section[], before = ''): string {
  return `${OWN_DIRECTORY}\n${before}\n${sectionsShell(sections)}`;
}

/** The answer of one section. */
export interface SectionAnswer {
  readonly exitCode: number;
  readonly output: string;
  /** Last line of the error output. */
  readonly complaint: string;
}

/** Exit code of a shell that cannot find the program. */
export const PROGRAM_MISSING = 127;

/** The answer of a section. Undefined if there is none with that name. */
export function sectionAnswer(sections: ReadonlyMap<string, string>, name: string): SectionAnswer | undefined {
  const output = sections.get(name);
  const exit = sections.get(`${name}.exit`)?.trim();
  if (output === undefined || exit === undefined || exit === '') return undefined;
  const lines = (sections.get(`${name}.error`) ?? '').split('\n').filter((line) => line.trim() !== '');
  // curl ends an error about a certificate with a paragraph of advice.
  const complaint = lines.findLast((line) => line.startsWith('curl: (60)')) ?? lines.at(-1) ?? '';
  return { exitCode: Number(exit), output, complaint };
}

/** Why one of these sections has no answer. Undefined if all have one. */
export function whyUnanswered(sections: ReadonlyMap<string, string>, names: readonly string[]): string | undefined {
  const failed = names.find((name) => sectionAnswer(sections, name)?.exitCode !== 0);
  return failed === undefined ? undefined : sectionAnswer(sections, failed)?.complaint || `reading ${failed} failed`;
}

/** A question without an answer. Its checks have not run. */
export interface Unread {
  readonly what: string;
  readonly why: string;
}

/** An API that the cluster lacks has no objects. */
const NOT_SERVED = /error: 404$|with status 404 for /;

/** The failures of sections that an answer can do without. `subjects`: what each of them is about. */
export function unreadOf(
  sections: ReadonlyMap<string, string>,
  subjects: Readonly<Record<string, string>>,
): { readonly unread?: readonly Unread[] } {
  const unread = Object.entries(subjects).flatMap(([name, what]) => {
    const { exitCode = 0, complaint = '' } = sectionAnswer(sections, name) ?? {};
    return exitCode === 0 || NOT_SERVED.test(complaint) ? [] : [{ what, why: plainLine(complaint) || 'no answer' }];
  });
  return unread.length === 0 ? {} : { unread };
}
