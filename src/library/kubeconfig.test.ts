import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { OpenFleet } from '../app/fleet/open-fleet.ts';
import { SigningNode, subjectIn } from '../app/testing/signing-node.ts';
import { verbs as realVerbs, type Verbs } from '../app/verbs.ts';
import { clusterText, controlPlane } from '../spec/testing/cluster-texts.ts';
import type { Cluster } from './api.ts';
import { validate } from './clusters.ts';
import { status } from './inspect.ts';
import { kubeconfig } from './kubeconfig.ts';

const clusterWith = (spec: string): Cluster => ({
  name: 'demo',
  path: '-',
  text: clusterText({ spec, nodes: [controlPlane(1)] }),
  warnings: [],
});
const cluster = clusterWith('endpoint: { virtualAddress: 10.0.0.100 }');
const ca = new SigningNode();
afterAll(() => ca.remove());
const adminConf = JSON.stringify({ clusters: [{ cluster: { 'certificate-authority-data': btoa(ca.certificate) } }] });
const open = {
  fleet: new Map([['cp-1', { read: async (script: string) => ca.answer(script, `${adminConf}\n# certified\n`) }]]),
  [Symbol.asyncDispose]: async () => undefined,
};
const verbs: Verbs = {
  ...realVerbs,
  openFleet: async () => ({ openFleet: () => open as unknown as OpenFleet }),
};

it("kubeconfig returns the administrator's login for the address of the cluster, or of a node", async () => {
  const { text, server, expires } = await kubeconfig(verbs, cluster);
  expect(server).toBe('https://10.0.0.100:6443');
  expect(parse(text)).toMatchObject({ clusters: [{ cluster: { server } }], users: [{ name: 'demo-admin' }] });
  expect(subjectIn(text)).toBe('O=kubeadm:cluster-admins\nCN=kubernetes-admin');
  expect((expires.getTime() - Date.now()) / 86_400_000).toBeCloseTo(365);
  expect(await kubeconfig(verbs, cluster, { direct: true })).toMatchObject({ server: 'https://10.0.0.11:6443' });
}, 60_000);

it("kubeconfig never returns the administrator's login in place of a user's", async () => {
  const { text, expires } = await kubeconfig(verbs, cluster, { user: 'ann', groups: ['dev'], ttl: '1h' });
  expect(subjectIn(text)).toBe('O=dev\nCN=ann');
  expect((expires.getTime() - Date.now()) / 3_600_000).toBeCloseTo(1, 1);
  for (const options of [{ ttl: '1h' }, { user: '' }, { username: 'ann' } as object])
    await expect(kubeconfig(verbs, cluster, options)).rejects.toMatchObject({ code: 'usage' });
  await expect(status(verbs, cluster, { user: 'ann' } as object)).rejects.toThrow('unknown option user');
});

it('validate checks the local files of a cluster', async () => {
  const lacking = clusterWith('ssh: { identityFile: no-such-key }');
  await expect(validate(verbs, lacking)).rejects.toMatchObject({ code: 'cluster-file-invalid' });
  expect(await validate(verbs, lacking, { secrets: false })).toMatchObject({ kind: 'Validation', cluster: 'demo' });
}, 60_000);
