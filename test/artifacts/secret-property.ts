import * as fc from 'fast-check';
import { expect, vi } from 'vitest';
import { Redactor } from '../../src/engine/redact.ts';
import type { AppError } from '../../src/errors/app-error.ts';
import { TEMPLATED_SLOTS } from '../../src/plan/plan.ts';
import type { AddonBench } from './addon-bench.ts';
import { computed, lookup, StagedChart, when } from './staged-chart.ts';

/** No message has four of these letters in a row, and no digest has any. */
const word = fc.string({ unit: fc.constantFrom('q', 'z', 'J', 'X', 'w'), minLength: 4, maxLength: 8 });
const special = fc.constantFrom(
  ...String.raw`' " \ * & ! | > % @ { [ , < é ---`.split(' '),
  '\n',
  '\r\n',
  '\t',
  ': ',
  ' #',
);
const secrets = fc.array(fc.tuple(special, word), { minLength: 1, maxLength: 4 }).map((parts) => parts.flat().join(''));

const SOURCES = { lookup: `${lookup('Secret', 'login')}.data.pw | b64dec`, value: '.Values.pw' };
const FORMS = ['$s', 'quote $s', 'toJson $s', 'toYaml $s', 'b64enc $s', 'upper $s', 'urlquery $s', 'substr 1 99 $s'];

/** Templates that Helm or the API server rejects, usually with the text in the error. */
const FAILURES = [
  (form: string): string => `{{ fail (${form}) }}`,
  (form: string): string => `{{ mustToDate "2006" (${form}) }}`,
  (form: string): string => `\n---\nkind: ConfigMap\ndata:\n  a: {{ ${form} }}\n`,
  (form: string): string =>
    '\n---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n' +
    `  labels:\n    a: {{ print "/" (${form}) | toJson }}\n`,
];

function partsOf(secret: string, output: string): readonly string[] {
  const encoded = Buffer.from(secret).toString('base64').match(/.{8}/g) ?? [];
  return [...(output.match(/[qzjxw]{4}/gi) ?? []), ...encoded.filter((part) => output.includes(part))];
}

async function errorOfPlan(bench: AddonBench, spec: object): Promise<string> {
  const { code, message, details, hint } = (await bench.plan(spec).catch((error: unknown) => error)) as AppError;
  expect(['addon-invalid', 'refused']).toContain(code);
  return [message, ...details, hint].join('\n');
}

/**
 * Sends a secret through a diff, a failing step and a failing plan, as a secret value or by `lookup`.
 * The mutant `redacts: false` reads the output of the step without the secrets that the plan gives to the run.
 */
export async function keepsSecrets(bench: AddonBench, { name = 'vault', redacts = true } = {}) {
  await bench.apply(new StagedChart(bench, name, computed('ConfigMap', 'shown', { a: '1' })).spec(1));
  bench.kubectl('-n', name, 'create', 'secret', 'generic', 'login');
  const patch = (fields: object): Promise<unknown> => bench.api(`/api/v1/namespaces/${name}/secrets/login`, fields);
  const cases = fc.record({
    secret: secrets,
    source: fc.constantFrom('lookup', 'value'),
    form: fc.constantFrom(...FORMS),
    failure: fc.constantFrom(...FAILURES),
  });
  let round = 0;
  return fc.property(cases, async ({ secret, source, form, failure }) => {
    vi.stubEnv('PW', secret);
    await patch({ stringData: { pw: source === 'lookup' ? secret : '-' }, metadata: { labels: null } });
    // The record hides earlier fields for good, so each round needs a new one.
    round += 1;
    const templates = [
      `{{ $s := ${SOURCES[source]} }}`,
      computed('ConfigMap', 'shown', { [`field${round}`]: form }),
      when(`${lookup('Secret', 'login')}.metadata.labels`, failure(form)),
    ];
    const entry = source === 'value' ? { secretValues: { pw: { fromEnv: 'PW' } } } : {};
    const spec = new StagedChart(bench, name, ...templates).spec(2, entry);
    const plan = await bench.plan(spec);
    const fields = plan.changes.flatMap(({ objects }) => objects.flatMap((object) => object.fields ?? []));
    expect(fields).toContainEqual({ path: `data.field${round}`, to: '(hidden)' });

    await patch({ metadata: { labels: { fails: 'yes' } } });
    const redactor = new Redactor();
    for (const [slot, bytes] of plan.given)
      if (redacts && slot.startsWith(TEMPLATED_SLOTS)) redactor.addTemplated(bytes);
    const { exitCode, output } = await bench.run(plan);
    expect(exitCode).not.toBe(0);
    const lines = output.split('\n').map((line) => redactor.redactOutput(line));
    const shown = [JSON.stringify([plan.changes, plan.work]), ...lines, await errorOfPlan(bench, spec)].join('\n');
    expect(partsOf(secret, shown.replaceAll(bench.at(), '')), `a secret shows in ${shown}`).toEqual([]);
  });
}
