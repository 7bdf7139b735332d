/** One question of a script, and the shell whose output is the answer. Names must be safe as file names. */
export interface ScriptSection {
  readonly name: string;
  readonly shell: string;
}

/** Largest part of a file that a script reads as text. */
export const TEXT_LIMIT_BYTES = 65_536;

/** Longer than any read takes. An earlier version made the directories whose names contain no process id. */
const OLD_MINUTES = 60;

/**
 * Shell that makes `$d`, a directory in memory that is removed when the script ends. Without it, the script stops,
 * because its sections would write elsewhere. The directory's name contains the script's process id.
 * The next script can therefore remove the directory of a killed one.
 */
export const OWN_DIRECTORY = [
  'export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  'umask 077; mkdir -p /run/kubewright; d=/run/kubewright/read.$$',
  'for left in /run/kubewright/read.*; do',
  '  case ${left##*.} in',
  "    '*') ;;",
  `    *[!0-9]*) find "$left" -maxdepth 0 -mmin +${OLD_MINUTES} -exec rm -rf {} + ;;`,
  // A dead process whose parent has not yet collected it has no `cwd`.
  '    *) [ "$left" != "$d" ] && [ -d "/proc/${left##*.}/cwd" ] || rm -rf "$left" ;;',
  '  esac',
  'done',
  // The signal that stops this shell also reaches its `rm`.
  `trap 'trap "" HUP INT TERM PIPE; rm -rf "$d"' EXIT; trap 'exit 1' HUP INT TERM PIPE; mkdir "$d" || exit 1`,
].join('\n');

/** Shell that runs one section and keeps its output, errors and exit code as files in `$d`. */
export function runSection({ name, shell }: ScriptSection): string {
  return `( ( ${shell}\n) > "$d/${name}" 2> "$d/${name}.error" </dev/null; echo $? > "$d/${name}.exit" )`;
}

/**
 * Shell that prints all finished sections as one JSON object. `NAME` has the output, `NAME.error` the end of the error
 * output, if there is any, and `NAME.exit` the exit code as a number. The texts are in base64.
 * It starts few processes for each section, because there are many sections and the machines have other work.
 */
export function printSections(names: readonly string[]): string {
  const printed = names.map((name) =>
    [
      `{ read -r x < "$d/${name}.exit"; } 2>/dev/null && printf '"${name}.exit":%s,' "$x"`,
      `printf '"${name}":"'; base64 -w0 < "$d/${name}"; printf '"'`,
      `[ -s "$d/${name}.error" ] && { printf ',"${name}.error":"'; ` +
        `tail -c 2000 "$d/${name}.error" | base64 -w0; printf '"'; }`,
    ].join('\n'),
  );
  return ["printf '{'", printed.join("\nprintf ','\n"), "printf '}\\n'"].join('\n');
}

/**
 * Shell that runs the sections in parallel, then runs `after`, which may read the first results in `$d`.
 * It prints all answers.
 */
export function sectionsShell(sections: readonly ScriptSection[], after: readonly ScriptSection[] = []): string {
  const sideBySide = (some: readonly ScriptSection[]): readonly string[] =>
    some.length === 0 ? [] : [...some.map((section) => `${runSection(section)} &`), 'wait'];
  return [
    ...sideBySide(sections),
    ...sideBySide(after),
    printSections([...sections, ...after].map(({ name }) => name)),
  ].join('\n');
}

/** A whole script that runs the sections in parallel. `before` is shell that runs first and may use `$d`. */
export function sectionScript(sections: readonly ScriptSection[], before = ''): string {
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
  return { exitCode: Number(exit), output, complaint: lines.at(-1) ?? '' };
}

/** Why one of these sections has no answer. Undefined if all have one. */
export function whyUnanswered(sections: ReadonlyMap<string, string>, names: readonly string[]): string | undefined {
  const failed = names.find((name) => sectionAnswer(sections, name)?.exitCode !== 0);
  return failed === undefined ? undefined : sectionAnswer(sections, failed)?.complaint || `reading ${failed} failed`;
}
