import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { sourceFiles } from '../../src/addons/run/local-files.ts';
import { LocalTools } from '../../src/addons/run/local-tools.ts';
import { parseDocuments } from '../../src/addons/run/parse-objects.ts';
import { IGNORE_CASE, MANIFEST_CASES, YAML_CASES } from '../../src/addons/testing/file-cases.ts';
import { localChart } from '../../src/addons/testing/local-chart.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { validateAddon } from '../../src/addons/run/validate-addon.ts';

const { signal } = new AbortController();
const root = mkdtempSync(join(tmpdir(), 'kw-addon-files-'));
const tools = new LocalTools(async (name) => {
  const made = await ensureArtifacts(release(defaultVersion), [name], { signal });
  return made.get(name)!.path;
}, signal);

afterAll(async () => {
  await tools[Symbol.asyncDispose]();
  rmSync(root, { recursive: true });
});

async function outputOf(...call: Parameters<LocalTools['run']>): Promise<string> {
  const { exitCode, stdout, stderr } = await tools.run(...call);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

it.each(YAML_CASES)('Helm reads %s as kubewright does', async (_what, text, value) => {
  const chart = join(root, 'echo');
  localChart(chart, { 'templates/a.yaml': 'values: {{ toJson .Values }}' });
  const output = await outputOf('helm', ['template', chart, '--values=-'], text);
  expect(JSON.parse(/^values: (.*)/m.exec(output)![1]!)).toEqual(value);
});

it('kubectl reads manifests as kubewright does', async () => {
  const head = 'apiVersion: example.com/v1\nkind: Case\nmetadata: { name: a }\n';
  const contents = [...YAML_CASES.map(([, text]) => head + text), ...MANIFEST_CASES.map(([, bytes]) => bytes)];
  const files = contents.map((content, index) => {
    writeFileSync(join(root, `${index}.yaml`), content);
    return `--filename=${join(root, `${index}.yaml`)}`;
  });
  const unchanged = ['patch', '--local', '--type=merge', '--patch={}', String.raw`--output=jsonpath={@}{"\n"}`];
  const lines = (await outputOf('kubectl', [...unchanged, ...files])).trim().split('\n');
  const own = contents.flatMap((content) => parseDocuments(content, { addon: 'a', file: 'x' }));
  expect(own).toEqual(lines.map((line): unknown => JSON.parse(line)));
});

it('Helm packs exactly the files that count for the digest', async () => {
  const { rules, ignored, kept } = IGNORE_CASE;
  const files = Object.fromEntries([...ignored, ...kept].map((name) => [name, 'x']));
  const entry = localChart(join(root, 'c'), { '.helmignore': rules, ...files });
  await outputOf('helm', ['package', join(root, 'c'), `--destination=${root}`]);
  const packed = execFileSync('tar', ['-tzf', join(root, 'c-1.0.0.tgz')], { encoding: 'utf8' });
  const counted = [...(await sourceFiles(entry)).keys()].map((path) => relative(root, path));
  expect(counted).toEqual(packed.trim().split('\n').toSorted());
});

const validated = (files: Readonly<Record<string, string>>): Promise<string | undefined> =>
  validateAddon(localChart(mkdtempSync(join(root, 'chart-')), files), defaultVersion, tools);

it.each([
  { 'templates/a.yaml': 'a: {{ if }}' },
  { 'values.schema.json': '{ "required": ["a"] }' },
  { 'Chart.yaml': 'apiVersion: v2\nname: c\nversion: 1.0.0\nkubeVersion: <1.20.0' },
])('validate rejects a chart with %j', async (files) => {
  await expect(validated(files)).rejects.toThrow('Helm cannot render it');
});

it('validate accepts a chart, and does not judge one that needs the cluster', async () => {
  expect(await validated({ 'templates/a.yaml': 'kind: Pod' })).toBeUndefined();
  const template = 'a: {{ (lookup "v1" "Secret" "a" "a").data.a }}';
  expect(await validated({ 'templates/a.yaml': template })).toContain('without the cluster');
});
