/** The entry of an answer that contains many sections, so that one process encodes them all. */
export const PACKED = 'packed';

/** Shell that ends the output of a section inside `packedShell`. `name` is a word of the shell. */
export const endSection = (name: string): string => `printf '\\n%s %s\\n' "$kw_mark" ${name}`;

/**
 * Shell that prints the entry. A random mark separates the sections. It is in no argument and no environment, so the
 * content of a file or an object cannot pass for another section.
 */
export function packedShell(body: string): string {
  return `printf '"${PACKED}":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
${body}
} 2>/dev/null </dev/null | base64 -w0
printf '"'`;
}

/** All sections share one shell. One that may end its shell, even by an error in arithmetic, needs its own. */
export const apart = (shell: string): string => `( ${shell}\n)`;

/**
 * A whole script that runs the sections one after another, for `sectionsOf`. They must not change the options or the
 * folder of their shell. It writes no file, and keeps no errors or exit codes.
 */
export function packedScript(sections: readonly (readonly [name: string, shell: string])[]): string {
  return `export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
printf '{'
${packedShell(sections.map(([name, shell]) => `# ${name}\n${shell}\n${endSection(name)}`).join('\n'))}
printf '}\\n'`;
}

/** A name follows its section, so a section that was cut off is left out. */
export function unpackSections(packed: string): readonly (readonly [name: string, text: string])[] {
  const [, mark] = /^([0-9a-f-]{36})\n/.exec(packed) ?? [];
  if (mark === undefined) return [];
  const parts = packed.slice(mark.length + 1).split(new RegExp(`\n${mark} (.+)\n`));
  return parts.flatMap((name, at) => (at % 2 === 1 ? [[name, parts[at - 1] ?? ''] as const] : []));
}
