import { containersOf } from '../../../../addons/run/pod-template.ts';
import { dottedPath, type Values } from '../../../../model/addon-spec.ts';
import { below, isMap, itemsOf, textOf, type ApiObject } from '../../../../model/api-object.ts';
import type { Installed } from './find-installed.ts';
import { folderOf, yamlOf, type NewEntry, type NewFile } from './new-entry.ts';
import { secretLeaves } from './secret-leaves.ts';
import { withoutPath } from './value-paths.ts';
import { leavesOf, type Leaf } from '../../../../util/fields.ts';
import { mergeTrees } from '../../../../util/merge-trees.ts';

/** The entry for a release, with the values that its user gave. Secrets go below `secretsFolder`. Pure. */
export function chartEntry({ name, known, workload, revision }: Installed, secretsFolder: string): NewEntry {
  const version = textOf(below(revision, 'chart', 'metadata', 'version'));
  const config = below(revision, 'config');
  const given = isMap(config) ? config : {};
  // Kubespray repeats the tags of the chart. They would keep the old images in every later version.
  const tags = leavesOf(given).filter(([path]) => /(^|\.)image\.(tag|digest)$/.test(path.join('.')));
  const repeated = tags.filter(([path, value]) => value === below(revision, 'chart', 'values', ...path));
  const ownTags = tags.filter((tag) => !repeated.includes(tag)).map(([path]) => dottedPath(path));
  const secrets = secretLeaves(name, revision);
  const open = [...repeated, ...secrets].map(([path]) => path).reduce(withoutPath, given);
  const values = known.name === 'cilium' ? ciliumValues(open, version, workload) : open;
  const valuesFiles = [
    { path: `${folderOf(name)}/values.yaml`, text: yamlOf([values]) },
    ...privateValues(
      secrets.filter((leaf) => !fitsOwnFile(leaf)),
      `${secretsFolder}/${name}.yaml`,
    ),
  ];
  const singles = secrets.filter(fitsOwnFile).map(([path, value]) => {
    const key = dottedPath(path);
    return { key, path: `${secretsFolder}/${name}/${key}`, text: textOf(value), isSecret: true as const };
  });
  const secretValues = Object.fromEntries(singles.map(({ key, path }) => [key, { fromFile: path }]));
  return {
    group: 'charts',
    keys: {
      chart: known.chart?.chart,
      repository: known.chart?.repository,
      version,
      valuesFiles: valuesFiles.map(({ path }) => path),
      ...(singles.length > 0 && { secretValues }),
    },
    files: [...valuesFiles, ...singles],
    notes: [
      ...(secrets.length === 0 ? [] : [`keep a copy of ${secretsFolder}, because backups lack its secret values`]),
      ...(ownTags.length === 0
        ? []
        : [`its values set ${ownTags.join(', ')}. Remove that when you change its version`]),
    ],
  };
}

/** A value of `secretValues` is a text, which loses its last line break. Its keys become the name of a file. */
const fitsOwnFile = ([path, value]: Leaf): boolean =>
  typeof value === 'string' && !/[\r\n]$/.test(value) && path.every((key) => /^[\w-]+$/.test(key));

function privateValues(leaves: readonly Leaf[], file: string): readonly NewFile[] {
  const trees = leaves.map(([path, value]) => path.reduceRight((inner, key) => ({ [key]: inner }), value) as Values);
  return trees.length === 0 ? [] : [{ path: file, text: yamlOf([trees.reduce(mergeTrees)]), isSecret: true }];
}

/**
 * With `upgradeCompatibility`, later charts keep the defaults of this one. `auto` copies the server of `cluster-info`,
 * which the adoption has changed. It becomes the address that the agents have, or they would restart.
 */
function ciliumValues(values: Values, version: string, agent: ApiObject): Values {
  const variables = containersOf(agent).flatMap(({ env }) => itemsOf(env));
  const valueOf = (name: string): string =>
    textOf(
      below(
        variables.find((variable) => below(variable, 'name') === name),
        'value',
      ),
    );
  return {
    ...values,
    upgradeCompatibility: values['upgradeCompatibility'] ?? /\d+\.\d+/.exec(version)?.[0],
    ...(values['k8sServiceHost'] === 'auto' && {
      k8sServiceHost: valueOf('KUBERNETES_SERVICE_HOST'),
      k8sServicePort: valueOf('KUBERNETES_SERVICE_PORT'),
    }),
  };
}
