import { linesOf } from '../observe/sections.ts';
import { awkForEach, regularFiles } from '../probes/awk-program.ts';
import { RUNTIME_CONFIG_FILE, RUNTIME_DROP_IN } from '../../shell/remote-paths.ts';
import { programText } from '../../shell/shell-file.ts';

const AWK_TOML = programText('facts/machine/is-toml.awk');

export const CONTAINERD_CONFIG = RUNTIME_CONFIG_FILE;
/** containerd reads these files in the order of their names, and later ones have precedence. */
export const DROP_INS_DIR = '/etc/containerd/conf.d';
/** The settings of the cluster file. */
export const OWN_DROP_IN = RUNTIME_DROP_IN;

/**
 * The parts of one file of containerd's configuration that matter for a plan.
 * The rest may contain logins, so it stays on the node.
 */
export interface RuntimeFile {
  readonly path: string;
  /** The data folder, if the file sets it. */
  readonly root?: string;
  readonly runtimes: readonly string[];
  /** `SystemdCgroup` of runc, if the file sets it. */
  readonly hasSystemdCgroup?: boolean;
  /** The number of the first line that is certainly no TOML. */
  readonly invalidLine?: number;
}

const READ_FILE = String.raw`print "#" file
quotes = ""; depth = number = start = invalid = 0
while ((getline line < file) > 0) {
  number++; if (quotes == "" && depth == 0) start = number
  if (!invalid && !isToml(line)) invalid = number
  if (start != number) continue
  if (match(line, /^[ \t]*(\[[^],]*\]+|root[ \t]*=[ \t]*["'][^"']*["'])/)) print substr(line, 1, RLENGTH)
  if (match(line, /^[ \t]*SystemdCgroup[ \t]*=[ \t]*(true|false)/)) print substr(line, 1, RLENGTH)
}
if (invalid || quotes != "" || depth > 0) print "!" (invalid ? invalid : start)
close(file)`;

/**
 * Shell that prints `#PATH` for each file, followed by its table headers and the lines that set `root` or
 * `SystemdCgroup`. `!NUMBER` names a line that is no TOML.
 */
export const RUNTIME_CONFIG = `${regularFiles(`${CONTAINERD_CONFIG} ${DROP_INS_DIR}/*.toml`)}
${awkForEach(READ_FILE, AWK_TOML)}`;

const RUNC_OPTIONS = /^\s*\[.*\.containerd\.runtimes\.["']?runc["']?\.options\s*\]/;
const SYSTEMD_CGROUP = /^\s*SystemdCgroup\s*=\s*(true|false)/;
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
  const [invalidLine] = lines.flatMap((line) => /^!(\d+)$/.exec(line)?.[1] ?? []);
  const hasSystemdCgroup = systemdCgroupOf(lines);
  return {
    path,
    ...(invalidLine !== undefined && { invalidLine: Number(invalidLine) }),
    ...(hasSystemdCgroup !== undefined && { hasSystemdCgroup }),
    ...(root !== undefined && { root }),
    runtimes: [...new Set(lines.flatMap((line) => RUNTIME_TABLE.exec(line)?.[1] ?? []))],
  };
}

function systemdCgroupOf(lines: readonly string[]): boolean | undefined {
  const table = lines.findIndex((line) => RUNC_OPTIONS.test(line));
  const next = lines.slice(table + 1).find((line) => /^\s*\[/.test(line) || SYSTEMD_CGROUP.test(line));
  const value = table === -1 ? undefined : SYSTEMD_CGROUP.exec(next ?? '')?.[1];
  return value === undefined ? undefined : value === 'true';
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
