import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readLosses } from '../../src/app/look/read-losses.ts';
import { apiAdditionsAfter } from '../../src/catalogue/api-additions.ts';
import type { ApiAddition } from '../../src/model/api-addition.ts';
import { known } from '../../src/plan/fact.ts';
import { OBJECTS_OF_136, LOSSES_IN_135 } from '../lab-support/newer-objects.ts';
import { hostOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const search = (additions: readonly ApiAddition[], page: number | string = 1) =>
  readLosses(hostOn(local, { page }), additions, new AbortController().signal);

beforeAll(async () => {
  await serveAsControlPlane(local, { 'feature-gates': 'VolumeLimitScaling=true' });
  const containers = [
    { name: 'a', image: 'none' },
    { name: 'b', image: 'none', securityContext: { runAsUser: 0 } },
  ];
  const template = {
    apiVersion: 'v1',
    kind: 'PodTemplate',
    metadata: { name: 'web' },
    template: { spec: { containers } },
  };
  const file = local.root.at('objects.json');
  writeFileSync(file, JSON.stringify({ ...OBJECTS_OF_136, items: [...OBJECTS_OF_136.items, template] }));
  local.kubectl('create', '--validate=false', '-f', file);
});
afterAll(() => local.remove());

it('finds an object and a field that 1.35 lacks on any page, but no default', async () =>
  expect(await search(apiAdditionsAfter['1.35']!)).toEqual(known(LOSSES_IN_135)));

it('finds a field in a list of a pod template', async () => {
  const field = 'spec.containers.*.securityContext.runAsUser';
  const additions = [
    { kind: 'Pod', path: '/api/v1/pods', fields: [field] },
    { kind: 'PodTemplate', path: '/api/v1/podtemplates', fields: ['template.<Pod>'] },
  ];
  expect(await search(additions)).toEqual(known([`PodTemplate default/web: template.${field}`]));
});

it('does not take an error for an empty list', async () =>
  expect(await search(apiAdditionsAfter['1.35']!, 'x')).toMatchObject({
    why: expect.stringContaining('status 400'),
  }));
