import { expect, it } from 'vitest';
import { backendReads, parseUnservedApis, parseWebhooks, WEBHOOK_SECTIONS } from './admission.ts';

type Rule = readonly [operations: string, groups: string, resources: string];

function sectionsWith(webhooks: readonly object[], more: Readonly<Record<string, string>> = {}) {
  const [validating, mutating] = WEBHOOK_SECTIONS;
  const items = [{ metadata: { name: 'policies' }, webhooks }];
  const texts = Object.entries({ [validating]: JSON.stringify({ items }), [mutating]: '{}', ...more });
  return new Map(texts.flatMap(([name, text]) => [[name, text] as const, [`${name}.exit`, '0'] as const]));
}

const served = (name: string) => ({ name, clientConfig: { service: { namespace: 'policies', name } } });

it.each<readonly [what: string, rules: readonly Rule[], judgesPods: boolean]>([
  ['new pods', [['CREATE', '', 'pods']], true],
  ['everything', [['*', '*', '*/*']], true],
  ['new Deployments', [['CREATE', 'apps', 'deployments']], false],
  ['all resources of another group', [['CREATE', 'apps', '*']], false],
  ['pods of two groups', [['CREATE,UPDATE', 'apps,', 'deployments,pods']], true],
  ['pods that end', [['DELETE', '', 'pods']], false],
  [
    'Deployments, and new pods',
    [
      ['CREATE', 'apps', 'deployments'],
      ['CREATE', '', 'pods'],
    ],
    true,
  ],
])('a webhook for %s', (_what, given, judgesPods) => {
  const rules = given
    .map((rule) => rule.map((words) => words.split(',')))
    .map(([operations, apiGroups, resources]) => ({ operations, apiGroups, resources }));
  expect(parseWebhooks(sectionsWith([{ ...served('a'), rules }]))?.[0]?.judgesPods).toBe(judgesPods);
});

it('a webhook is served by a ready endpoint, or by an URL', () => {
  const webhooks = [served('gone'), served('there'), { name: 'url', clientConfig: {} }, served('not-asked')];
  const backends = { 'backend policies/gone': '', 'backend policies/there': 'ready\n' };
  const found = parseWebhooks(sectionsWith(webhooks, backends))!;
  expect(found.map(({ isServed }) => isServed)).toEqual([false, true, true, true]);
  expect(found[0]?.configuration).toBe('validatingwebhookconfiguration/policies');
});

it('reads APIs that nobody answers', () =>
  expect(parseUnservedApis('v1beta1.metrics.k8s.io|MissingEndpoints\n')).toEqual([
    { name: 'v1beta1.metrics.k8s.io', why: 'MissingEndpoints' },
  ]));

it('asks for the endpoints of each service once', () =>
  expect(backendReads(sectionsWith([served('two'), served('two'), { name: 'url', clientConfig: {} }]))).toMatchObject([
    {
      name: 'backend policies/two',
      list: {
        path: '/apis/discovery.k8s.io/v1/namespaces/policies/endpointslices',
        labels: 'kubernetes.io/service-name=two',
      },
    },
  ]));
