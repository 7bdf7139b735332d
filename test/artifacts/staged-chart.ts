import type { AddonPlan } from '../../src/addons/run/plan-addons.ts';
import { chartFiles } from '../lab-support/own-charts.ts';
import type { AddonBench } from './addon-bench.ts';
import { chart } from './addon-files.ts';
import { applyAsPlanned } from './plan-and-result.ts';

/** Parts of templates. Each is one YAML document. */

export const document = (object: object): string => `\n---\n${JSON.stringify(object)}\n`;

export const when = (condition: string, text: string): string => `{{ if ${condition} }}${text}{{ end }}`;

export const lookup = (kind: string, name: string): string => `(lookup "v1" "${kind}" .Release.Namespace "${name}")`;

/** A ConfigMap or a Secret with the results of these expressions. */
export function computed(kind: string, name: string, expressions: Readonly<Record<string, string>>): string {
  const lines = Object.entries(expressions).map(([key, expression]) => `  ${key}: {{ ${expression} | quote }}\n`);
  return `\n---\napiVersion: v1\nkind: ${kind}\nmetadata: { name: ${name} }\ndata:\n${lines.join('')}`;
}

export function claim(name: string, annotations: object = {}): string {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return document({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name, annotations }, spec });
}

const containers = [{ name: 'main', image: 'web:1' }];

export function job(metadata: object): string {
  const spec = { template: { spec: { restartPolicy: 'Never', containers } } };
  return document({ apiVersion: 'batch/v1', kind: 'Job', metadata, spec });
}

/** A Deployment whose pods have the result of an expression as the annotation `mark`. */
export function web(expression: string): string {
  const labels = { app: 'web' };
  const template = { metadata: { labels, annotations: { mark: `{{ ${expression} }}` } }, spec: { containers } };
  const spec = { selector: { matchLabels: labels }, template };
  return document({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
}

/** A chart in its own namespace. Its value `stage` makes each stage an upgrade. */
export class StagedChart {
  readonly #bench: AddonBench;
  readonly #name: string;

  constructor(bench: AddonBench, name: string, ...templates: readonly string[]) {
    this.#bench = bench;
    this.#name = name;
    bench.write(chartFiles(name, [computed('ConfigMap', 'base', { a: '1' }), ...templates].join('')));
  }

  spec(stage: number, entry: object = {}): object {
    return chart(this.#name, { chart: `./${this.#name}`, values: { stage: String(stage) }, ...entry });
  }

  apply(stage: number): Promise<AddonPlan> {
    return applyAsPlanned(this.#bench, this.spec(stage));
  }

  /** Returns the plan of the second stage. */
  async bothStages(): Promise<AddonPlan> {
    await this.apply(1);
    return this.apply(2);
  }
}
