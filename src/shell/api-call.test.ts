import { expect, it } from 'vitest';
import { httpRequestOf } from './api-call.ts';

const patch = { method: 'PATCH', type: 'merge-patch+json', body: {} } as const;

it.each([
  ['/api/v1/nodes/a', '/api/v1/nodes/a?dryRun=All'],
  ['/api/v1/nodes/a?force=true', '/api/v1/nodes/a?dryRun=All&force=true'],
  ['/api/v1/nodes/a#b', '/api/v1/nodes/a?dryRun=All'],
  ['/api/v1/namespaces/a/pods/proxy', '/api/v1/namespaces/a/pods/proxy?dryRun=All'],
])('only tries a write to %s', (path, sent) => expect(httpRequestOf({ path, dryRun: patch }).path).toBe(sent));

it('marks a deletion in its body too', () =>
  expect(httpRequestOf({ path: '/api/v1/nodes/a', dryRun: { method: 'DELETE' } }).body).toEqual({ dryRun: ['All'] }));

it.each([
  '/api/v1/nodes/a/proxy/x',
  '/api/v1/namespaces/a/pods/b/%65xec',
  '/api/v1/x/../namespaces/a/services/b/proxy',
])('sends no write to %s', (path) => expect(() => httpRequestOf({ path, dryRun: patch })).toThrow('has no dry run'));
