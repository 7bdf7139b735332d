import type { AddonPlan } from '../../src/addons/run/plan-addons.ts';
import { chartFiles } from '../lab-support/own-charts.ts';
import type { AddonBench, StepResult } from './addon-bench.ts';
import { chart, manifests } from './addon-files.ts';
import { applyAsPlanned } from './plan-and-result.ts';

export const variables = (...names: readonly string[]): object => ({
  env: names.map((name) => ({ name, value: '1' })),
});

/** A workload with the name `web`. */
export function workload(container: object = {}, spec: object = {}, kind = 'Deployment'): object {
  const labels = { app: 'web', tier: 'front' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'web:1', ...container }] } };
  const selector = { matchLabels: { app: 'web' } };
  return { apiVersion: 'apps/v1', kind, metadata: { name: 'web' }, spec: { selector, template, ...spec } };
}

export function migration(spec: object = {}, container: object = {}): object {
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'web:1', ...container }] } };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'migrate' }, spec: { template, ...spec } };
}

export function volumeClaim(name: string, storage = '1Gi', storageClassName = 'disk'): object {
  const spec = { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } };
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec };
}

/** `env[A].value: "1" -> undefined`, for each field of the plan. */
export const fieldsOf = ({ changes }: AddonPlan): readonly string[] =>
  changes
    .flatMap(({ objects }) => objects.flatMap(({ fields = [] }) => fields))
    .map(({ path, from, to }) => `${path.replace('spec.template.spec.containers[main].', '')}: ${from} -> ${to}`);

export const notesOf = ({ changes }: AddonPlan): string => changes.flatMap(({ notes }) => notes).join('\n');

/** A chart or manifests with other objects in each stage. Its name is also its namespace. */
export class ChangingAddon {
  readonly #bench: AddonBench;
  readonly #type: string;
  readonly name: string;

  constructor(bench: AddonBench, name: string, type = 'chart') {
    this.#bench = bench;
    this.#type = type;
    this.name = `${name}-${type}`;
  }

  /** Writes its files. */
  spec(objects: readonly object[], entry: object = {}): object {
    const { name } = this;
    const isChart = this.#type === 'chart';
    this.#bench.write(isChart ? chartFiles(name, objects) : { [`${name}/all.yaml`]: objects });
    return isChart ? chart(name, { chart: `./${name}`, ...entry }) : manifests(name, entry);
  }

  plan(objects: readonly object[], entry?: object): Promise<AddonPlan> {
    return this.#bench.plan(this.spec(objects, entry));
  }

  /** Fails unless the cluster changes exactly as the plan says. */
  apply(objects: readonly object[], entry?: object): Promise<AddonPlan> {
    return applyAsPlanned(this.#bench, this.spec(objects, entry));
  }

  /** Runs a step that waits. `controller` is called all the time. */
  async wait(
    objects: readonly object[],
    controller: () => Promise<unknown>,
    timeoutSeconds = 120,
  ): Promise<StepResult> {
    const plan = await this.plan(objects, { wait: true, timeoutSeconds });
    return this.#bench.run(plan, () => controller().then(() => false), 300);
  }

  kubectl(...words: readonly string[]): string {
    return this.#bench.kubectl('-n', this.name, ...words);
  }

  /** Makes objects without kubewright. */
  byHand(verb: string, ...objects: readonly object[]): void {
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: this.name } };
    this.#bench.write({ 'by-hand.json': [{ apiVersion: 'v1', kind: 'List', items: [namespace, ...objects] }] });
    this.kubectl(...verb.split(' '), '-f', this.#bench.at('by-hand.json'));
  }

  /** Does nothing while the Job is absent. */
  endJob(result: 'Failed' | 'Complete'): Promise<unknown> {
    const time = '2026-01-01T00:00:00Z';
    const types = [result === 'Failed' ? 'FailureTarget' : 'SuccessCriteriaMet', result];
    const conditions = types.map((type) => ({ type, status: 'True' }));
    const status = { startTime: time, conditions, ...(result === 'Complete' && { completionTime: time }) };
    return this.#bench.api(`/apis/batch/v1/namespaces/${this.name}/jobs/migrate/status`, { status });
  }
}
