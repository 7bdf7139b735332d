import { AppError } from '../../errors/app-error.ts';
import type { Cluster, ComponentArgs } from '../../model/cluster.ts';
import { controlPlaneComponents } from '../../model/control-plane-components.ts';
import type { ControlPlaneFileKey } from '../../model/control-plane-files.ts';

/** The last words of a component that does not start. Other lines may mention any file or flag. */
const LAST_WORDS = /"command failed"|Error: invalid argument|invalid value .* for flag|failed to verify flags/;

/** For most mistakes, the API server does not name the path of the file. */
const ABOUT_FILE: Readonly<Partial<Record<ControlPlaneFileKey, RegExp>>> = {
  admission: /failed to read plugin config|couldn't init admission plugin/,
  auditPolicy: /loading audit policy file/,
  authentication: /authentication configuration/,
  authorization: /AuthorizationConfiguration|authorizers\[\d/,
  scheduler: /KubeSchedulerConfiguration|profiles\[\d/,
  tracing: /tracing config/,
};

/** If a component has rejected a file or a flag of the user, the hint names it. Nothing is wrong with the node then. */
export function withRejectedSetting(error: AppError, cluster: Cluster): AppError {
  const { code, message, retry, details, found } = error;
  const words = [message, ...details].filter((line) => LAST_WORDS.test(line)).join('\n');
  const settings = [...filesIn(words, cluster), ...flagsIn(words, cluster)];
  if (settings.length === 0) return error;
  const hint = `correct ${settings.join(' or ')}, then run the command again`;
  return new AppError(code, message, { hint, retry, details, ...(found !== undefined && { found }), cause: error });
}

function filesIn(words: string, { fileSources }: Cluster): readonly string[] {
  const files = fileSources === undefined || fileSources === 'unread' ? [] : [...fileSources.origins];
  const byPath = files.filter(([path]) => words.includes(path));
  const named = byPath.length > 0 ? byPath : files.filter(([, { key }]) => ABOUT_FILE[key]?.test(words) === true);
  return named.map(([, { key, source = 'the content' }]) => `${source} of spec.controlPlane.files.${key}`);
}

function flagsIn(words: string, { wide, nodes }: Cluster): readonly string[] {
  const named = new Set([...words.matchAll(/(?<![\w-])--?([a-z][\w-]*)/g)].map(([, name]) => name));
  const keysOf = (args: ComponentArgs<string>, under: string): readonly string[] =>
    controlPlaneComponents.flatMap((component) =>
      args[component]
        .filter(({ name }) => named.has(name))
        .map(({ name }) => `${under}.${component}.extraArgs.${name}`),
    );
  const ofNodes = nodes.flatMap(({ name, args }) => keysOf(args.openFor(name), `spec.nodes[${name}]`));
  return [...new Set([...keysOf(wide.args, 'spec.controlPlane'), ...ofNodes])];
}
