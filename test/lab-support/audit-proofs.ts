import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { quote } from '../../src/shell/quote.ts';
import { auditedFrom, type Audited, findingsOf } from './audit.ts';
import { KUBECTL } from './edited-cluster.ts';
import { read } from './on-machine.ts';
import type { Machine } from './test-lab.ts';
import type { PlanJson } from '../../src/contract/plan.ts';
import { addressUsers, ADDRESS_USERS, TARGET_DEFINITION, PASSWORD } from './address-users.ts';
import { mustKubewright } from './kubewright.ts';

const NAMESPACE = 'obstacles';
const IN_NAMESPACE = `${KUBECTL} -n ${NAMESPACE}`;

async function applyObjects(controlPlane: Machine, items: readonly object[]): Promise<void> {
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await read(controlPlane, `printf %s ${quote(list)} | ${KUBECTL} apply --validate=false -f -`);
}

/** The whole search has run, and found no object with the address of a control plane. */
export async function expectNoAddressHits(controlPlane: Machine): Promise<void> {
  const result = await auditedFrom(controlPlane);
  expect([...findingsOf(result, 'object-of-one-node'), ...result.report.unknown]).toEqual([]);
}

/** Expects no hit, plants six objects, and expects them in the audit and in the plan of a removal. They stay. */
export async function expectAddressUsers(controlPlane: Machine, file: string): Promise<void> {
  await applyObjects(controlPlane, [TARGET_DEFINITION]);
  await read(controlPlane, `${KUBECTL} wait --for=condition=Established crd --all`);
  await expectNoAddressHits(controlPlane);
  await applyObjects(controlPlane, addressUsers(controlPlane.address));
  const whole = parse(readFileSync(file, 'utf8')) as { spec: { nodes: readonly { name: string }[] } };
  const less = join(dirname(file), 'less.yaml');
  writeFileSync(
    less,
    JSON.stringify({
      ...whole,
      spec: { ...whole.spec, nodes: whole.spec.nodes.filter(({ name }) => name !== controlPlane.name) },
    }),
  );
  const [audit, { stdout, stderr }] = await Promise.all([
    auditedFrom(controlPlane),
    mustKubewright(['plan', '--source', 'go', '-f', less, '-o', 'json']),
  ]);
  const { dependents = [], allow } = JSON.parse(stdout) as PlanJson;
  expect(dependents.map(({ object }) => object).sort()).toEqual(ADDRESS_USERS);
  expect(dependents[0]?.why).toMatch(/network plugin.*env\[KUBERNETES_SERVICE_HOST\]/);
  expect(allow).toContain(`dependents=${controlPlane.name}`);
  const evidence = dependents.map(({ object, why }) => `${object} ${why}`);
  expect(findingsOf(audit, 'object-of-one-node')).toMatchObject([{ node: controlPlane.name, evidence }]);
  expect(stdout + stderr + JSON.stringify(audit)).not.toContain(PASSWORD);
}

/** Their pods meet the restricted Pod Security Standard. */
function obstacles(image: string): readonly object[] {
  const named = (name: string) => ({ name, namespace: NAMESPACE });
  const securityContext = {
    runAsNonRoot: true,
    runAsUser: 65_535,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  const pod = { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image, securityContext }] };
  const selector = (app: string) => ({ matchLabels: { app } });
  const set = (app: string, spec: object): object => ({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: named(app),
    spec: { serviceName: app, selector: selector(app), template: { metadata: { labels: { app } }, spec } },
  });
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } },
    // The default one does not exist yet.
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: named('bare') },
    set('guarded', pod),
    {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: named('guarded'),
      spec: { minAvailable: 1, selector: selector('guarded') },
    },
    set('scratch', { ...pod, volumes: [{ name: 'data', emptyDir: {} }] }),
    { apiVersion: 'v1', kind: 'Pod', metadata: named('bare'), spec: { ...pod, serviceAccountName: 'bare' } },
  ];
}

/** Errors and warnings, each as its code and the object that it is about. */
const obstaclesIn = ({ report }: Audited): readonly string[] =>
  report.findings
    .filter(({ severity }) => severity !== 'notice')
    .flatMap(({ code, evidence }) => evidence.map((line) => `${code} ${line.split(': ')[0]}`))
    .sort();

/**
 * Plants three obstacles, expects that `audit --upgrade` names exactly those besides the cluster's own, and removes
 * them. `image` must keep running without arguments, as pause does. Returns the audit of the cluster without them.
 */
export async function expectPlantedObstacles(controlPlane: Machine, version: string, image: string): Promise<Audited> {
  const before = await auditedFrom(controlPlane, '--upgrade', version);
  try {
    await applyObjects(controlPlane, obstacles(image));
    await read(
      controlPlane,
      `${IN_NAMESPACE} wait --timeout=110s '--for=jsonpath={.status.currentHealthy}=1' pdb/guarded`,
    );
    await read(controlPlane, `${IN_NAMESPACE} wait --timeout=110s --for=condition=Ready pod/scratch-0 pod/bare`);
    const after = await auditedFrom(controlPlane, '--upgrade', version);
    const planted = [
      `blocked-drain pod ${NAMESPACE}/guarded-0`,
      `data-loss pod ${NAMESPACE}/scratch-0`,
      `pod-loss pod ${NAMESPACE}/bare`,
    ];
    expect(obstaclesIn(after)).toEqual([...obstaclesIn(before), ...planted].sort());
    expect([after.exitCode, after.report.unknown]).toEqual([7, []]);
    return before;
  } finally {
    await read(
      controlPlane,
      `${IN_NAMESPACE} delete statefulsets,pdb,pods --all && ${KUBECTL} delete namespace ${NAMESPACE} --wait=false`,
    );
  }
}
