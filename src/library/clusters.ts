import { resolve } from 'node:path';
import { stringify } from 'yaml';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import type { OpenFleet, FleetAccess } from '../app/fleet/open-fleet.ts';
import type { Verbs } from '../app/verbs.ts';
import type { Cluster, ClusterDefinition, DefineOptions, ValidateOptions, Validation } from './api.ts';
import { call, type Call } from './call.ts';
import { VALIDATE_FORMS, checkDefineOptions, checkedCluster } from './check-arguments.ts';

/** As for standard input: relative paths start at the working directory, and there is no lock. */
const NO_PATH = '-';

export function readCluster(verbs: Verbs, path: string): Promise<Cluster> {
  return call({}, async ({ signal }) =>
    clusterOf(await (await verbs.clusterFile()).readClusterFile(resolve(path), signal)),
  );
}

export function defineCluster(
  verbs: Verbs,
  definition: ClusterDefinition,
  options: DefineOptions = {},
): Promise<Cluster> {
  return call({}, async ({ signal }) => {
    checkDefineOptions(options);
    const { path } = options;
    const text = stringify(definition, { aliasDuplicateObjects: false, lineWidth: 0 });
    return clusterOf(
      await (await verbs.clusterFile()).readClusterFile(path === undefined ? NO_PATH : resolve(path), signal, { text }),
    );
  });
}

export function validate(verbs: Verbs, cluster: Cluster, options: ValidateOptions = {}): Promise<Validation> {
  return call(
    options,
    async ({ signal }) => {
      const { path, text } = checkedCluster(cluster);
      const { validateCluster } = await verbs.validate();
      return validateCluster({ file: path, text, secrets: options.secrets ?? true, signal });
    },
    VALIDATE_FORMS,
  );
}

const clusterOf = ({ cluster, path, text, warnings }: LoadedCluster): Cluster => ({
  name: cluster.wide.name,
  path,
  text,
  warnings,
});

export interface OpenCluster extends OpenFleet {
  readonly loaded: LoadedCluster;
}

/** Checks the files and secrets that the cluster refers to, and prepares SSH access to its machines. */
export async function openCluster(
  verbs: Verbs,
  given: Cluster,
  { signal, hardSignal, sudoPassword, accepting }: Call & Pick<FleetAccess, 'accepting'>,
  use: 'look' | 'plan' | 'run',
): Promise<OpenCluster> {
  const { path, text } = checkedCluster(given);
  const loaded = await (
    await verbs.clusterFile()
  ).readClusterFile(path, signal, { text, isDialled: true, secrets: use !== 'look' });
  return {
    ...(await verbs.openFleet()).openFleet(loaded.cluster, {
      signal: hardSignal,
      onlyLooks: use !== 'run',
      sudoPassword,
      accepting,
    }),
    loaded,
  };
}
