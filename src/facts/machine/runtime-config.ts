import { linesOf } from '../observe/sections.ts';
import { awkForEach, regularFiles } from '../probes/awk-program.ts';

export const CONTAINERD_CONFIG = '/etc/containerd/config.toml';
/** containerd reads these files in the order of their names, and later ones have precedence. */
export const DROP_INS_DIR = '/etc/containerd/conf.d';
/** The settings of the cluster file. */
export const OWN_DROP_IN = `${DROP_INS_DIR}/10-kubewright.toml`;

/**
 * The parts of one file of containerd's configuration that matter for a plan.
 * The rest may contain logins, so it stays on the node.
 */
export interface RuntimeFile {
  readonly path: string;
  /** The data folder, if the file sets it. */
  readonly root?: string;
  readonly runtimes: readonly string[];
}

/** Shell that prints `#PATH` for each file, followed by its table headers and the lines that set a `root`. */
export const RUNTIME_CONFIG = `${regularFiles(`${CONTAINERD_CONFIG} ${DROP_INS_DIR}/*.toml`)}
${awkForEach(String.raw`print "#" file
while ((getline line < file) > 0) if (line ~ /^[ \t]*(\[[^],]*\]+[ \t\r]*(#.*)?$|root[ \t]*=)/) print line
close(file)`)}`;

const RUNTIME_TABLE = /^\s*\[.*\.containerd\.runtimes\.["']?([\w-]+)/;
const ROOT = /^\s*root\s*=\s*["'](\/[^"']*)["']/;

/** The main file comes first. */
export function parseRuntimeConfig(answer: string): readonly RuntimeFile[] {
  return answer
    .split(/^#(?=\/)/m)
    .slice(1)
    .map((part) => {
      const [path = '', ...lines] = linesOf(part);
      return runtimeFile(path, lines);
    });
}

/** Only a `root` before the first table is that of containerd itself. */
export function runtimeFile(path: string, lines: readonly string[]): RuntimeFile {
  const firstTable = lines.findIndex((line) => /^\s*\[/.test(line));
  const [root] = lines
    .slice(0, firstTable === -1 ? undefined : firstTable)
    .flatMap((line) => ROOT.exec(line)?.[1]?.replace(/(.)\/+$/, '$1') ?? []);
  return {
    path,
    ...(root !== undefined && { root }),
    runtimes: [...new Set(lines.flatMap((line) => RUNTIME_TABLE.exec(line)?.[1] ?? []))],
  };
}

/** The facts of a host. */
interface WithRuntime {
  readonly runtime?: readonly RuntimeFile[];
}

/** Drop-ins that kubewright did not write. */
export function foreignDropIns({ runtime = [] }: WithRuntime): readonly RuntimeFile[] {
  return runtime.filter(({ path }) => path !== CONTAINERD_CONFIG && path !== OWN_DROP_IN);
}

/** The data folder that the files name. Undefined for the default. */
export function runtimeRootOf({ runtime = [] }: WithRuntime): string | undefined {
  return runtime.findLast(({ root }) => root !== undefined)?.root;
}
