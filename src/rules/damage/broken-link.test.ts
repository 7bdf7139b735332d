import { expect, it } from 'vitest';
import { KUBELET_CLIENT_CERTIFICATE } from '../../facts/kubernetes-paths.ts';
import { brokenLinkOf } from './broken-link.ts';

const SILENT = {
  inspection: { trouble: { services: {} }, components: {}, sandboxErrors: [] },
  cluster: { nodes: { 'w-1': { isSilent: true } } },
};

it.each([
  ['is valid', {}, 'silent'],
  ['is not valid yet', { startsAt: '2099-01-01T00:00:00.000Z' }, undefined],
])('judges a kubelet that does not report, and whose certificate %s', (_what, certificate, state) => {
  const host = { certificates: { [KUBELET_CLIENT_CERTIFICATE]: certificate }, kubeconfigs: {} };
  expect(brokenLinkOf({ name: 'w-1', role: 'worker', host } as never, SILENT as never)?.state).toBe(state);
});
