import { isMap, parseDocument } from 'yaml';
import { recordIn, type AddonRecords } from '../../../../addons/facts/addon-records.ts';
import type { LoadedCluster } from '../../../../app/files/cluster-file.ts';
import { AppError } from '../../../../errors/app-error.ts';
import { chartEntry } from './chart-entry.ts';
import type { Installed, Inventory } from './find-installed.ts';
import { manifestsEntry } from './manifests-entry.ts';
import type { NewEntry, NewFile } from './new-entry.ts';
import { refuseCredentials } from './refuse-credentials.ts';

/** Everything that a hand-over writes on the workstation. */
export interface HandOverDraft {
  /** Of the cluster file. */
  readonly text: string;
  readonly files: readonly NewFile[];
  /** The add-ons that the run takes over. An earlier run may have written their entries. */
  readonly names: readonly string[];
  readonly notes: readonly string[];
}

interface Surroundings {
  readonly records: AddonRecords;
  readonly secretsFolder: string;
}

/** Entries that the file has already stay as they are. Throws `refused`. Pure. */
export function draftHandOver(
  loaded: LoadedCluster,
  { installed, staying }: Inventory,
  { records, secretsFolder }: Surroundings,
): HandOverDraft {
  const { wide, addonSpecs = [] } = loaded.cluster;
  const isBuiltIn = ({ name }: Installed): boolean => name === 'coredns' && wide.dns?.provider !== 'none';
  const open = installed.filter((each) => !isBuiltIn(each) && (recordIn(records, each.name)?.digest ?? '') === '');
  // A second plugin, such as Cilium chained to another one, is an ordinary add-on.
  const plugin = wide.network.plugin === 'none' ? open.find(({ known }) => known.isNetwork) : undefined;
  const hasDnsAutoscaler = installed.some(({ name }) => name === 'dns-autoscaler');
  const entryOf = (found: Installed): NewEntry =>
    found.revision === undefined
      ? manifestsEntry(found, { kubernetes: wide.kubernetesVersion, hasDnsAutoscaler })
      : chartEntry(found, secretsFolder);
  const unwritten = open.filter(({ name }) => !addonSpecs.some((entry) => entry.name === name));
  refuseCredentials(unwritten.flatMap(({ objects }) => objects));
  const added = unwritten.map((found) => ({
    ...entryOf(found),
    name: found.name,
    namespace: found.namespace,
    isPlugin: found === plugin,
  }));
  const settings = added.flatMap(({ group, name, namespace, keys, isPlugin }): readonly Setting[] => [
    [['spec', 'addons', group, name], { namespace, ...(isPlugin && { networkPlugin: true }), ...keys }],
    ...(isPlugin ? [[['spec', 'network', 'plugin'], 'addon'] as const] : []),
  ]);
  return {
    text: settings.length === 0 ? loaded.text : withSettings(loaded, settings),
    files: added.flatMap(({ files }) => files),
    names: open.map(({ name }) => name),
    notes: [
      ...added.flatMap(({ group, name, files, notes }) => [
        `${name} becomes spec.addons.${group}.${name}, with ${files.map(({ path }) => path).join(', ')}`,
        ...notes.map((note) => `${name}: ${note}`),
      ]),
      ...(wide.network.plugin === 'none' && plugin === undefined ? [UNKNOWN_PLUGIN] : []),
      ...staying.map((words) => `stays yours: ${words}`),
    ],
  };
}

const UNKNOWN_PLUGIN = 'stays yours: the network plugin, which is unknown or belongs to other software';

type Setting = readonly [path: readonly string[], value: unknown];

function withSettings({ path: file, text }: LoadedCluster, settings: readonly Setting[]): string {
  const document = parseDocument(text, { merge: true });
  for (const [path, value] of settings) {
    try {
      document.setIn(path, document.createNode(value));
    } catch (cause) {
      throw new AppError('refused', `kubewright cannot write ${path.join('.')} into ${file}`, {
        changed: 'nothing',
        hint: 'write the file without aliases and empty keys there',
        cause,
      });
    }
  }
  const addons = document.getIn(['spec', 'addons']);
  if (isMap(addons)) addons.flow = false;
  return document.toString({ lineWidth: 0 });
}
