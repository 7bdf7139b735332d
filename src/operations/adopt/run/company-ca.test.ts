import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { caSetting, makeCompany } from '../../../../test/lab-support/company-ca.ts';
import { CLUSTER_CA, manifestPath, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { CA_CHAIN } from '../../../model/ca-chain.ts';
import { settleWorld } from '../../../sim/sim-controllers.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import { wrongChains } from '../../../sim/trust.ts';
import {
  adopted,
  changeShared,
  completedFile,
  fileOf,
  foreign,
  layoutOf,
  reasonsAgainst,
  run,
  undoOn,
} from '../testing/adopting.ts';
import { withPkiMount } from '../testing/foreign-world.ts';

vi.setConfig({ testTimeout: 600_000 });
const { folder, first, sibling } = makeCompany(mkdtempSync(join(tmpdir(), 'kw-company-')));
afterAll(() => rmSync(folder, { recursive: true }));
const read = (path: string): string => readFileSync(path, 'utf8');
const [intermediate, chain] = [read(first.certificate), read(first.chain)];
const OWN_CHAIN = `${PKI_DIR}/company.pem`;

function withIntermediate({ ofPods = '', published = intermediate } = {}): SimWorld {
  const world = foreign('kubeadm');
  changeShared(world, btoa(world.machine('cp-1').text(CLUSTER_CA)), btoa(published));
  const manifest = manifestPath('kube-controller-manager');
  for (const machine of world.machines.values()) {
    machine.write(CLUSTER_CA, intermediate, { mode: '644' });
    if (ofPods === '' || !machine.has(manifest)) continue;
    machine.write(OWN_CHAIN, ofPods, { mode: '644' });
    const text = withPkiMount(machine.text(manifest)).replace(
      `root-ca-file=${CLUSTER_CA}`,
      `root-ca-file=${OWN_CHAIN}`,
    );
    machine.write(manifest, text, machine.file(manifest) as { readonly mode: string });
  }
  settleWorld(world);
  return world;
}

it('writes the chain that pods get into the file, and --undo goes back', async () => {
  const world = withIntermediate({ ofPods: chain });
  const before = layoutOf(world);
  const loaded = await completedFile(world);
  expect(loaded.cluster.wide.companyCa).toEqual({ chain });
  expect([...(await adopted(world, loaded)), ...wrongChains(world)]).toEqual([]);
  expect(world.machine('cp-2').command('kube-controller-manager')).toContain(`--root-ca-file=${CA_CHAIN}`);
  expect(await run(undoOn, world, loaded)).toEqual([]);
  expect(layoutOf(world)).toEqual(before);
});

it('needs the issuers from the user if the cluster lacks them', async () => {
  const world = withIntermediate();
  expect(await reasonsAgainst(world)).toMatch(/^adopt-keys .*lacks its issuers$/);
  const loaded = await completedFile(world, await fileOf({ controlPlane: { ca: { certificate: first.chain } } }));
  expect(loaded.text).toContain(first.chain);
  expect([...(await adopted(world, loaded)), ...wrongChains(world)]).toEqual([]);
});

it('rejects a cluster that accepts logins of the root, or whose pods would lose a CA', async () => {
  const world = withIntermediate({ ofPods: chain + read(sibling.certificate), published: chain });
  world.machine('w-1').write(CLUSTER_CA, chain, { mode: '644' });
  expect((await reasonsAgainst(world)).split('\n')).toEqual([
    expect.stringMatching(/^adopt-keys w-1: .*ca.crt has other certificates/),
    expect.stringMatching(/^adopt-keys .*cluster-info has other certificates/),
    expect.stringMatching(/^adopt-setting .*Example sibling/),
  ]);
});

it('rejects a file for pods that it cannot read', async () => {
  const world = withIntermediate({ ofPods: chain });
  world.machine('cp-2').remove(OWN_CHAIN);
  expect(await reasonsAgainst(world)).toMatch(/^adopt-setting cp-2: the file of --root-ca-file/);
});

it('removes the setting if the CA is self-signed', async () => {
  const { cluster } = await completedFile(foreign('kubeadm'), await fileOf({ controlPlane: { ca: caSetting(first) } }));
  expect(cluster.wide.companyCa).toBeUndefined();
});
