import { fieldsOf, linesOf } from '../observe/sections.ts';
import { command } from '../../shell/quote.ts';

/**
 * Shell that prints `NAME|installed|VERSION` for each of these packages that is installed.
 * It asks both package databases, because a machine may have the tools of both. The database that the machine does not
 * use has no entries. It asks rpm for the provider of a name, which may also be a path.
 * The package is listed under the requested name, as in dnf.
 */
export function packagesShell(names: readonly string[]): string {
  // No package provides its own name with a version.
  const format = command('--qf', '%{VERSION}-%{RELEASE} ');
  return [
    `${command('dpkg-query', '-W', '-f', '${Package}|${db:Status-Status}|${Version}\\n', ...names)} 2>/dev/null`,
    `command -v rpm >/dev/null && for f in ${command(...names)}; do ` +
      `{ v=$(rpm -q --whatprovides ${format} "$f") || v=$(rpm -q ${format} "$f"); } 2>/dev/null && ` +
      `printf '%s|installed|%s\\n' "$f" "\${v%% *}"; done`,
  ].join('\n');
}

/** Versions of installed packages from the output of `packagesShell`. */
export function parsePackages(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    linesOf(text).flatMap((line) => {
      const [name = '', status, version = ''] = fieldsOf(line, 3);
      return status === 'installed' ? [[name, version]] : [];
    }),
  );
}
