import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import type { Host } from '../../hosts/host.ts';
import { toHostId } from '../../plan/plan.ts';
import { fileWith } from '../../sim/testing/small-file.ts';
import { joinValues } from './join-values.ts';

const [CA, OTHER_CA] = rootCertificates.slice(0, 2).map((pem) => String(new X509Certificate(pem))) as [string, string];
const TOKEN = 'abcdef.0123456789abcdef';
const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** The values from a control plane with this answer. */
function valuesFor(answer: string, spec = 'endpoint: { virtualAddress: 10.0.0.100 }') {
  const adminConf = `clusters: [{ cluster: { certificate-authority-data: ${base64(CA)} } }]\n# certified\n`;
  const read: Host['read'] = async (script) => (script.includes('token create --ttl 600s') ? answer : adminConf);
  const fleet = new Map([[toHostId('cp-1'), { read } as Host]]);
  return joinValues({ cluster: fileWith(spec).cluster, fleet, signal: new AbortController().signal }, 600);
}

it('has every value that the example needs, and no address of a control plane', async () => {
  const values = await valuesFor(`W0101 a warning\n${TOKEN}\nv1.36.3\n${CA}${OTHER_CA}`);
  expect(values).toMatchObject({ KUBERNETES_VERSION: '1.36.3', API_UPSTREAM: '10.0.0.100:6443', TOKEN });
  expect(values['CLUSTER_CA']).toBe(base64(CA));
  const example = parse(readFileSync(new URL('../../../examples/cloud-init/worker.yaml', import.meta.url), 'utf8')) as {
    readonly write_files: readonly { readonly content: string }[];
  };
  const script = example.write_files.at(-1)!.content;
  execFileSync('/bin/sh', ['-n'], { input: script });
  const unset = script.match(/(?<=\$)[A-Z_]+/g)!.filter((name) => !script.includes(`${name}=`));
  expect(new Set(unset)).toEqual(new Set(Object.keys(values)));
});

it("has the workers' network, and the flag that a cloud controller needs", async () => {
  const spec = `endpoint: { external: a.io }
cloudProvider: external
otherWorkers: { namePrefix: spot-, network: 10.0.8.0/24 }`;
  expect(await valuesFor(`${TOKEN}\nv1.36.3\n${CA}`, spec)).toMatchObject({
    NETWORK: '10.0.8.0/24',
    KUBELET_FLAGS: '--cloud-provider=external',
  });
});

it('needs an address for the API', () =>
  expect(valuesFor(`${TOKEN}\nv1.36.3\n${CA}`, '')).rejects.toMatchObject({ code: 'refused' }));

it.each([
  ['an error', 'failed to create the token\n'],
  ['shell in the token', `${TOKEN}; reboot\nv1.36.3\n${CA}`],
  ['another CA', `${TOKEN}\nv1.36.3\n${OTHER_CA}`],
])('rejects an answer with %s', (_what, answer) =>
  expect(valuesFor(answer)).rejects.toMatchObject({ code: 'remote-failed' }),
);
