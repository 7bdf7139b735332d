import { writeFileSync } from 'node:fs';
import { HOSTNAME, pinnedTo } from '../../src/facts/workloads/testing/api-objects.ts';
import { fieldLines } from '../../src/shell/kubectl.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { linesOf } from './on-machine.ts';
import { kubectl, tryKubectl, type OperatorKubectl } from './operator-kubectl.ts';

/** The directory of the local volume on each node. */
export const DATA = '/srv/db';
const WATCHED_MS = 3 * 3_600_000;

const selectorOf = (app: string): object => ({ matchLabels: { app } });
const budget = (app: string): object => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: app },
  spec: { minAvailable: 1, selector: selectorOf(app) },
});

async function apply(operator: OperatorKubectl, ...items: readonly object[]): Promise<void> {
  const file = `${operator.kubeconfig}.workloads.json`;
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await kubectl(operator, 'apply', '--filename', file);
}

const CLAIM = { accessModes: ['ReadWriteOnce'], storageClassName: 'local' };

/** Gives a node a local volume. Its directory must exist. */
export function addLocalVolume(operator: OperatorKubectl, node: string): Promise<void> {
  const spec = { ...CLAIM, capacity: { storage: '1Gi' }, local: { path: DATA }, ...pinnedTo(HOSTNAME, node) };
  return apply(operator, { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: `on-${node}` }, spec });
}

/**
 * Starts `db` with two local volumes and a budget, `primary` with a budget that allows nothing, and `held` with a
 * finalizer that nobody removes.
 */
export async function startWorkloads(operator: OperatorKubectl, image: string): Promise<void> {
  const template = (app: string, metadata: object = {}, container: object = {}): object => ({
    selector: selectorOf(app),
    template: {
      metadata: { labels: { app }, ...metadata },
      spec: { containers: [{ name: app, image, ...container }] },
    },
  });
  const volumeClaimTemplates = [
    { metadata: { name: 'data' }, spec: { ...CLAIM, resources: { requests: { storage: '1Gi' } } } },
  ];
  const db = {
    ...template('db', {}, { volumeMounts: [{ name: 'data', mountPath: '/data' }] }),
    replicas: 2,
    volumeClaimTemplates,
  };
  await apply(
    operator,
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db' }, spec: db },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'primary' }, spec: template('primary') },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'held' },
      spec: template('held', { finalizers: ['example.com/hold'] }),
    },
    budget('db'),
    budget('primary'),
  );
  for (const workload of ['statefulset/db', 'deployment/primary', 'deployment/held'])
    await kubectl(operator, 'rollout', 'status', workload, '--timeout=180s');
}

const FIELDS = [
  '.spec.unschedulable',
  '.metadata.name',
  '.metadata.labels.app',
  '.spec.nodeName',
  '.status.conditions[?(@.type=="Ready")].status',
  '.metadata.deletionTimestamp',
];

/**
 * Stands for an operator: it deletes the budget of `primary` while that pod is on a cordoned node, and creates it again
 * afterwards. It also looks at the other budgets. The returned function ends it, and returns how often it lifted the
 * budget, and the times at which `db` or `web` had no ready pod.
 */
export function watchWorkloads(
  operator: OperatorKubectl,
): () => Promise<{ readonly lifted: number; readonly violations: readonly string[] }> {
  const violations: string[] = [];
  let [lifted, isLifted, isOver] = [0, false, false];
  const look = async (): Promise<true | undefined> => {
    // One kubectl for both lists, because the client shares the processors with it.
    const { exitCode, stdout } = await tryKubectl(
      operator,
      'get',
      'pods,nodes',
      '--all-namespaces',
      '--request-timeout=10s',
      '-o',
      fieldLines(...FIELDS),
    );
    // The API server restarts now and then.
    if (exitCode !== 0) return isOver || undefined;
    const rows = linesOf(stdout).map((line) => line.split('|'));
    const nodeOf = (app: string): string | undefined =>
      rows.find(([, , label, , ready, deleted]) => label === app && ready === 'True' && deleted === '')?.[3];
    for (const app of ['db', 'web'])
      if (nodeOf(app) === undefined) violations.push(`${new Date().toISOString()} ${app}`);
    const node = nodeOf('primary');
    const mustMove = rows.some(([isCordoned, name]) => isCordoned === 'true' && name === node);
    // A request that has failed may have taken effect, so only the cluster knows whether the budget exists.
    if (mustMove) {
      isLifted = true;
      if (
        (await tryKubectl(operator, 'delete', 'pdb', 'primary', '--ignore-not-found', '--request-timeout=10s'))
          .stdout !== ''
      )
        lifted += 1;
    } else if (node !== undefined && isLifted)
      isLifted = await apply(operator, budget('primary')).then(
        () => false,
        () => true,
      );
    return isOver || undefined;
  };
  const watching = pollUntil(look, { what: 'the end of the test', deadlineMs: WATCHED_MS, everyMs: 1000 });
  return async () => {
    isOver = true;
    await watching;
    return { lifted, violations };
  };
}
