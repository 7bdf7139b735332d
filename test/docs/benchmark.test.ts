import { parseAllDocuments } from 'yaml';
import { expect, it, test } from 'vitest';
import { EXCEPTIONS } from '../../scripts/docs/cis-exceptions.ts';
import { planDeploy } from '../../src/planners/deploy/plan-deploy.ts';
import { clusterOf, plainEntry } from '../../src/planners/testing/any-cluster.ts';
import { bareMachines, inputFor } from '../../src/planners/testing/deploy-input.ts';
import { benchmarkRows } from './benchmark-table.ts';

/** The checks of kube-bench with CIS 1.12 that fail on a control plane and a worker with only kubeadm's defaults. */
const CHECKS = [
  '1.1.11',
  '1.1.12',
  '1.2.5',
  '1.2.15',
  '1.2.16',
  '1.2.17',
  '1.2.18',
  '1.2.19',
  '1.2.30',
  '1.3.2',
  '1.4.1',
  '4.1.1',
  '4.1.9',
];

interface Component {
  readonly extraArgs: readonly { readonly name: string; readonly value: string }[];
}

const cluster = clusterOf(plainEntry);
const { plan } = planDeploy(inputFor(cluster, bareMachines(cluster)));
const documents = Object.values(plan.texts)
  .filter((text) => text.includes('ClusterConfiguration'))
  .flatMap((text) => parseAllDocuments(text).map((document) => document.toJS() as Readonly<Record<string, unknown>>));
const configuration = documents.find(({ kind }) => kind === 'ClusterConfiguration') as Readonly<
  Record<string, Component>
>;
const FIELDS: Readonly<Record<string, string>> = {
  'kube-apiserver': 'apiServer',
  'kube-controller-manager': 'controllerManager',
  'kube-scheduler': 'scheduler',
};

/** The settings that kubeadm gets for a component, or those of a file on all nodes that have it. */
function settingsOf(of: string): readonly string[] {
  const field = FIELDS[of];
  if (field !== undefined) return configuration[field]!.extraArgs.map(({ name, value }) => `--${name}=${value}`);
  const modes = plan.steps.flatMap(({ actions }) =>
    actions.flatMap(({ action }) =>
      'path' in action && action.path === of && 'mode' in action ? [`mode ${action.mode}`] : [],
    ),
  );
  const holders = cluster.nodes.filter(({ role }) => role === 'control-plane' || !of.includes('etcd'));
  return modes.length === holders.length
    ? [...new Set(modes)]
    : [`${modes.length} of ${holders.length} nodes have a mode`];
}

const rows = benchmarkRows();

it('the page has a setting or the reason of an exception for every check that kubeadm alone fails', () => {
  expect([...rows.map(({ check }) => check), ...Object.keys(EXCEPTIONS)]).toEqual(expect.arrayContaining(CHECKS));
  for (const { check, setting } of rows) expect(setting, check).not.toBe('');
});

test.each(rows)('$check: new clusters have $setting', ({ of, setting }) => expect(settingsOf(of)).toContain(setting));
