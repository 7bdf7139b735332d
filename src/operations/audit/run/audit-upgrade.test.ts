import { expect, it } from 'vitest';
import { encoded, recorded } from '../../../facts/testing/recorded-answers.ts';
import { nodeJson, podJson, budgetJson } from '../../../facts/workloads/testing/api-objects.ts';
import type { Host } from '../../../hosts/host.ts';
import { auditUpgrade } from './audit-upgrade.ts';
import { ALL, world } from '../testing/answering-machines.ts';
import { withWorkloads } from '../../../sim/encode-workloads.ts';

const stateful = {
  metadata: { ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', controller: true }] },
  spec: { volumes: [{ name: 'data', emptyDir: {} }] },
};
const workloads = {
  nodes: [nodeJson('cp-1'), nodeJson('w-1')],
  pods: [
    podJson('primary-1', 'w-1'),
    podJson('web-1', 'w-1'),
    podJson('db-0', 'w-1', stateful),
    podJson('bare-1', 'w-1', { metadata: { ownerReferences: [] } }),
  ],
  budgets: [budgetJson('primary', [1, 1])],
};
const METRIC = 'apiserver_requested_deprecated_apis';
const apis = `${METRIC}{group="a.k8s.io",removed_release="1.38",resource="things",version="v1beta1"} 1\nexit 0`;

function audit(version: string) {
  const hostAt = (address: string): Host => {
    const host = world(ALL).host(address);
    const read: Host['read'] = async (script, options) => {
      if (script.includes(METRIC)) return encoded({ apis, 'apis.exit': '0' });
      return options.topic?.id === 'cluster' ? encoded(recorded('cluster')) : host.read(script, options);
    };
    return withWorkloads({ ...host, read }, workloads);
  };
  const reach = { given: [hostAt('10.88.210.11')], more: (addresses: readonly string[]) => addresses.map(hostAt) };
  return auditUpgrade(version, { reach, signal: new AbortController().signal });
}

it.each([
  ['1.37', []],
  ['1.39.1', ['removed-apis-used a.k8s.io/v1beta1 things']],
])('names what stands in the way of %s', async (version, ofApis) => {
  const errors = (await audit(version)).findings.filter(({ severity }) => severity === 'error');
  expect(errors.flatMap(({ code, evidence }) => evidence.map((line) => `${code} ${line.split(':')[0]}`))).toEqual([
    'blocked-drain pod shop/primary-1',
    'data-loss pod shop/db-0',
    'pod-loss pod shop/bare-1',
    ...ofApis,
  ]);
});

it('rejects an older version', () => expect(audit('1.30')).rejects.toThrow('newer than 1.30'));
