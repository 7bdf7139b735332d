import { expect, it } from 'vitest';
import { parseSurvey, SURVEY_READS } from '../../../adoptable/facts/survey.ts';
import { ApiReader } from '../../../app/fleet/api-reader.ts';
import { readSections } from '../../../app/fleet/read-sections.ts';
import { replyWith } from '../../../facts/api/testing/list-replies.ts';
import type { ApiCall } from '../../../shell/api-call.ts';
import { INSTALLED_LISTS, installedObjectIn } from '../facts/installed-objects.ts';

const { signal } = new AbortController();

/** Only the path with this part has the items. */
function readerOf(part: string, items: readonly object[] | undefined): ApiReader {
  const api = async ({ path }: ApiCall) => replyWith(path.includes(part) ? items && { items } : { items: [] });
  return new ApiReader({ api }, { topic: { id: 'installed-names' }, signal, timeoutMs: 60_000 });
}

const withData = (data: object): readonly object[] => [{ metadata: { name: 'settings' }, data }];

it.each([
  ['calico-config', withData({ etcd_endpoints: 'https://10.0.0.1:2379' }), true],
  ['cilium-config', withData({ 'etcd-config': '---\nendpoints: [a]' }), true],
  ['calico-config', withData({ etcd_endpoints: '', veth_mtu: '0' }), false],
  ['cilium-config', undefined, undefined],
])('the survey shows whether the plugin uses etcd: %s %j', async (name, items, uses) => {
  using reader = readerOf(name, items);
  expect(parseSurvey('{}', await readSections(reader, SURVEY_READS)).pluginUsesEtcd).toBe(uses);
});

it.each([
  ['/api/v1/configmaps?', 'ConfigMap'],
  ['/apis/networking.k8s.io/v1/networkpolicies?', 'NetworkPolicy'],
  ['/apis/apiextensions.k8s.io/v1/customresourcedefinitions?', 'CustomResourceDefinition'],
])('a hand-over lists %s, without unusual names', async (path, kind) => {
  using reader = readerOf(path, [{ metadata: { name: 'a:b' } }, { metadata: { name: '../A' } }]);
  const refs = await Promise.all(INSTALLED_LISTS.map((list) => reader.list(list)));
  expect(refs.flat()).toMatchObject([{ kind, name: 'a:b' }]);
});

it('a hand-over takes only the object that it has asked for', () => {
  const ref = { apiVersion: 'v1', kind: 'ConfigMap', name: 'a', namespace: 'b' };
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'b' } };
  expect(installedObjectIn(replyWith(object), ref)).toEqual(object);
  expect(() => installedObjectIn(replyWith({ ...object, kind: 'Secret' }), ref)).toThrow('did not return');
  expect(() => installedObjectIn(replyWith(undefined), ref)).toThrow('status 404 for the ConfigMap a');
});
