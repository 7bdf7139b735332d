import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { backendsSection, parseUnservedApis, parseWebhooks } from './admission.ts';

const of = (rules: string, service = 'policies/gone'): string =>
  `ValidatingWebhookConfiguration/policies|pods.example.com|${service}||${rules}|\n`;
const judges = (rules: string): boolean | undefined => parseWebhooks(of(rules), '')[0]?.judgesPods;

it.each<readonly [what: string, rules: string, judgesPods: boolean]>([
  ['new pods', 'CREATE,;,;pods,', true],
  ['everything', '*,;*,;*/*,', true],
  ['new Deployments', 'CREATE,;apps,;deployments,', false],
  ['all resources of another group', 'CREATE,;apps,;*,', false],
  ['pods of two groups', 'CREATE,UPDATE,;apps,,;deployments,pods,', true],
  ['pods that end', 'DELETE,;,;pods,', false],
  ['Deployments, and new pods', 'CREATE,;apps,;deployments,|CREATE,;,;pods,', true],
])('a webhook for %s', (_what, rules, judgesPods) => expect(judges(rules)).toBe(judgesPods));

it('a webhook is served by a ready endpoint, or by an URL', () => {
  const lines = [
    of('CREATE,;,;pods,'),
    of('CREATE,;,;pods,', 'policies/there'),
    of('CREATE,;,;pods,', ''),
    of('CREATE,;,;pods,', 'policies/not-asked'),
  ].join('');
  const found = parseWebhooks(lines, 'policies/gone|\npolicies/there|readyready\n');
  expect(found.map(({ isServed }) => isServed)).toEqual([false, true, true, true]);
  expect(found[0]?.configuration).toBe('validatingwebhookconfiguration/policies');
});

it('reads APIs that nobody answers', () =>
  expect(parseUnservedApis('v1beta1.metrics.k8s.io|MissingEndpoints\n')).toEqual([
    { name: 'v1beta1.metrics.k8s.io', why: 'MissingEndpoints' },
  ]));

it('asks for the endpoints of each service once', () => {
  const section = backendsSection((...words) => `ask ${words[0]}`);
  const script = `d=$(mktemp -d); trap 'rm -rf "$d"' EXIT
printf 'a/b|x|one/two||\\na/c|y|one/two||\\na/d|z|||\\n' > "$d/webhooks"
ask() { printf 'ready %s' "$*"; }
${section.shell}`;
  expect(spawnSync('sh', { input: script, encoding: 'utf8' })).toMatchObject({
    status: 0,
    stdout: 'one/two|ready endpointslices -n one -l kubernetes.io/service-name=two\n',
  });
});
