import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { caSetting, issue, type Issued } from '../../../../test/lab-support/company-ca.ts';
import { readClusterFile, type LoadedCluster } from '../../../app/files/cluster-file.ts';
import { companyCaSecrets, validateCompanyCa } from '../../../app/files/company-ca-key.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { CLUSTER_CA, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { CA_CHAIN } from '../../../model/ca-chain.ts';
import { API_PROXY_CA } from '../../../planners/files/api-proxy.ts';
import { applyOn, planOn, type AttemptEnd } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { goOn } from '../../../sim/testing/go-on.ts';
import { workerLine } from '../../../sim/testing/small-file.ts';
import { sweepCommand } from '../../../sim/testing/sweep-command.ts';
import { wrongChains } from '../../../sim/trust.ts';
import { clusterText, controlPlane } from '../../../spec/testing/cluster-texts.ts';
import { rotateCaOn, rotateCaUntil } from '../testing/simulated-commands.ts';
import { verifyWorld } from '../../../sim/judge-world.ts';

vi.setConfig({ testTimeout: 1_200_000 });
const folder = mkdtempSync(join(tmpdir(), 'kw-company-'));
afterAll(() => rmSync(folder, { recursive: true }));

const [root, otherRoot] = [issue(folder, 'root'), issue(folder, 'other-root')];
const older = issue(folder, 'older', { issuer: root });
// Certificates have their dates in whole seconds.
const issuedAt = Math.floor(Date.now() / 1000);
await vi.waitUntil(() => Math.floor(Date.now() / 1000) > issuedAt, 5000);
// The simulation takes a name of this form for the issuer of its first certificates.
const first = issue(folder, 'first', { issuer: root, subject: '/CN=first of company' });
const next = issue(folder, 'next', { issuer: root });
const foreign = issue(folder, 'foreign', { issuer: issue(folder, 'middle', { issuer: otherRoot }) });
const read = (path: string): string => readFileSync(path, 'utf8');
const withoutKey = (ca: Issued): Issued => ({ ...ca, key: join(folder, 'gone') });

const NODES = [controlPlane(1), controlPlane(2), controlPlane(3), workerLine(1)];
function fileWith(ca?: Issued, { nodes = NODES, more = {}, version = '1.36.3' } = {}): Promise<LoadedCluster> {
  const spec = `controlPlane: ${JSON.stringify({ ...(ca && { ca: caSetting(ca) }), ...more })}`;
  return readClusterFile('cluster.yaml', undefined, { secrets: true, text: clusterText({ spec, nodes, version }) });
}

const loaded = await fileWith(first);
const bare = (): SimWorld => new SimWorld(loaded.cluster, new VirtualClock());
const failures = ({ outcome }: AttemptEnd): readonly string[] =>
  (outcome?.failed ?? []).map(({ step, error }) => `${step} failed: ${error.message} ${error.details.join(' ')}`);

/** What differs from a cluster that has only this CA. `apply` runs without the key. */
async function judge(world: SimWorld, ca: Issued, file = fileWith(withoutKey(ca))): Promise<readonly string[]> {
  const problems = [...(await goOn(world, await file)), ...wrongChains(world)];
  const wanted = { [CLUSTER_CA]: ca.certificate, [API_PROXY_CA]: ca.chain };
  const ofControlPlanes = { ...wanted, [CA_CHAIN]: ca.chain, [`${PKI_DIR}/ca.key`]: ca.key };
  for (const machine of world.machines.values())
    for (const [path, source] of Object.entries(machine.name.startsWith('cp') ? ofControlPlanes : wanted))
      if (machine.text(path) !== read(source)) problems.push(`${machine.name} has another ${path}`);
  return problems;
}

const created = await sweepCommand({
  loaded,
  command: applyOn,
  copyOf: bare,
  sample: 2,
  steps: /\/(init|join)$/,
  goOn: async (world) => [...failures(await applyOn(world, loaded)), ...(await judge(world, first))],
});
function running({ cluster } = loaded): SimWorld {
  const world = copyWorld(created.world, cluster);
  world.deeds.push(...created.world.deeds);
  return world;
}

const expectNoKey = ({ planned: { plan, json }, records }: AttemptEnd, { key }: Issued): void =>
  expect(JSON.stringify([plan, json, records])).not.toContain(read(key).split('\n')[2]);

describe('a new cluster', () => {
  it('gets the intermediate, and then needs no key', async () => {
    expect(failures(created.end)).toEqual([]);
    expectNoKey(created.end, first);
    expect((await planOn(running(), await fileWith(withoutKey(first)))).plan.steps).toEqual([]);
    expect(await judge(running(), first)).toEqual([]);
  });

  it('is finished though the power goes within kubeadm', async () => expect(await created.afterCuts()).toEqual([]));

  it.each<[string, () => Issued]>([
    ['gone does not exist', () => withoutKey(first)],
    ['its key does not belong to CN=first', () => ({ ...first, key: next.key })],
    ['not one unencrypted private key', () => ({ ...first, key: first.chain })],
    ['CN=short is valid only until', () => issue(folder, 'short', { issuer: root, days: 59 })],
  ])('is rejected if %s', async (words, ca) => {
    await expect(planOn(bare(), await fileWith(ca()))).rejects.toThrow(words);
  });

  it('is rejected, and validate advises a rotation, as soon as verify would fail', () => {
    const at = (daysLeft: number): number => Date.now() + (1000 - daysLeft) * 86_400_000;
    const warningsAt = (daysLeft: number) => validateCompanyCa(loaded.cluster, false, at(daysLeft)).warnings;
    expect(warningsAt(91)).toEqual([]);
    expect(warningsAt(89)).toEqual([expect.stringContaining('run kubewright rotate ca --prepare')]);
    expect(warningsAt(-1)).toEqual([expect.stringContaining('cannot rotate a CA that has expired')]);
    const how = { withIssuers: false, onProgress: () => undefined };
    expect(() => companyCaSecrets(loaded.cluster, how, at(89))).toThrow('is valid only until');
    expect(() => companyCaSecrets(loaded.cluster, how, at(91))).not.toThrow();
  });

  it('is rejected before the intermediate is valid, and warned if its certificates outlive it', () => {
    const onProgress = vi.fn<(line: string) => void>();
    const inDays = (days: number) =>
      companyCaSecrets(loaded.cluster, { withIssuers: false, onProgress }, Date.now() + days * 86_400_000);
    expect(() => inDays(-1)).toThrow('is not valid before');
    inDays(600);
    expect(onProgress).not.toHaveBeenCalled();
    inDays(700);
    expect(onProgress).toHaveBeenCalledWith(expect.stringContaining('expires on'), 'notice');
  });
});

describe('apply, without the key,', () => {
  it.each(['public', 'private'])('joins nodes through a %s cluster-info, and upgrades them', async (clusterInfo) => {
    const fields = { nodes: [...NODES, controlPlane(4), workerLine(2)], more: { clusterInfo } };
    const larger = fileWith(withoutKey(first), fields);
    const world = running(await larger);
    expect(await judge(world, first, larger)).toEqual([]);
    expect(await judge(world, first, fileWith(withoutKey(first), { ...fields, version: '1.36.8' }))).toEqual([]);
  });

  it('writes a lost chain again', async () => {
    const world = running();
    world.machine('cp-2').remove(CA_CHAIN);
    world.machine('w-1').write(API_PROXY_CA, read(first.certificate), { mode: '644' });
    expect(await judge(world, first)).toEqual([]);
  });

  it('rejects another CA, other issuers and the removal of the setting', async () => {
    const renewed = issue(folder, 'renewed', { subject: '/CN=root', type: ['-key', root.key, '-nodes'] });
    const chain = join(folder, 'renewed-chain.pem');
    writeFileSync(chain, read(first.certificate) + read(renewed.certificate));
    for (const ca of [next, { ...first, chain }, undefined])
      await expect(planOn(running(), await fileWith(ca))).rejects.toMatchObject({
        code: 'refused',
        details: [expect.stringMatching(/^spec.controlPlane.ca: .*rotate ca/)],
      });
  });
});

describe('rotate ca', async () => {
  const toForeign = await fileWith(foreign);
  const swept = await sweepCommand({
    loaded: toForeign,
    command: rotateCaOn,
    copyOf: running,
    sample: 2,
    goOn: async (world, { isApplied }) => {
      // Before any node trusts the new CA, apply rejects the file.
      const isBegun = world.machine('cp-1').text(CLUSTER_CA) !== read(first.certificate);
      const applied = isApplied && isBegun ? failures(await applyOn(world, toForeign)) : [];
      const isDone = [...world.machines.values()].every((each) => !each.has(`${PKI_DIR}/ca-rotation/new/ca.crt`));
      const between = wrongChains(world);
      const rotated = isBegun && isDone ? [] : failures(await rotateCaOn(world, toForeign));
      return [...applied, ...between, ...rotated, ...(await judge(world, foreign))];
    },
  });

  it('goes to an intermediate of another root, and leaves apply nothing to do', async () => {
    expect(failures(swept.end)).toEqual([]);
    expectNoKey(swept.end, foreign);
    expect(swept.end.planned).toHaveProperty('needsApply', false);
    expect((await planOn(swept.world, toForeign)).plan.steps).toEqual([]);
    expect(await judge(swept.world, foreign)).toEqual([]);
  });

  it.each(swept.turns)('is finished though $name', async (mishap) =>
    expect(await swept.afterMishaps(mishap)).toEqual([]),
  );
  it('is finished though the power goes', async () => expect(await swept.afterCuts()).toEqual([]));

  it('needs the key only to prepare, and then accepts no other CA', async () => {
    const [world, keyless] = [running(), await fileWith(withoutKey(next))];
    await expect(rotateCaOn(world, keyless)).rejects.toThrow('gone does not exist');
    expect(failures(await rotateCaUntil(true)(world, await fileWith(next)))).toEqual([]);
    expect(world.machine('cp-3').text(CA_CHAIN)).toBe(read(first.certificate) + read(next.chain));
    for (const file of [keyless, loaded]) expect((await planOn(world, file)).plan.steps).toEqual([]);
    for (const other of [loaded, toForeign, await fileWith()])
      await expect(rotateCaOn(world, other)).rejects.toThrow('started the rotation to CN=next');
    expect([...failures(await rotateCaOn(world, keyless)), ...(await judge(world, next))]).toEqual([]);
  });

  it.each<[string, () => Issued | undefined]>([
    ['already has CN=first', () => first],
    ['also has the name', () => issue(folder, 'namesake', { issuer: root, subject: '/CN=first of company' })],
    ['has the old key', () => issue(folder, 'renamed', { issuer: root, type: ['-key', first.key, '-nodes'] })],
    ['the file names no next one', () => undefined],
  ])('refuses: %s', async (words, ca) => {
    await expect(rotateCaOn(running(), await fileWith(ca()))).rejects.toThrow(words);
  });

  it('never trusts a retired key again, but goes on to a new one', async () => {
    const world = copyWorld(swept.world, loaded.cluster);
    const reissued = issue(folder, 'reissued', { issuer: root, type: ['-key', first.key, '-nodes'] });
    for (const ca of [first, { ...reissued, key: first.key }])
      await expect(rotateCaOn(world, await fileWith(ca))).rejects.toThrow('has retired the key of');
    expect(failures(await rotateCaUntil(true)(world, await fileWith(next)))).toEqual([]);
  });

  it('takes an older intermediate for a retired one if the cluster has no record', async () => {
    await expect(rotateCaOn(running(), await fileWith(older))).rejects.toThrow("is older than the cluster's CA");
  });

  it('goes back to a self-signed CA if asked, and from there to an intermediate', async () => {
    const [world, plain] = [running(), await fileWith()];
    const allowing = (node: string) =>
      rotateCaUntil(true, { kind: 'run', consents: { allowed: [{ code: 'self-signed', node }] } });
    await expect(allowing('other')(world, plain)).rejects.toThrow('no next one');
    expect(failures(await allowing('demo')(world, plain))).toEqual([]);
    expect((await planOn(world, plain)).plan.steps).toEqual([]);
    const back = await rotateCaOn(world, plain);
    expect(back.planned).toHaveProperty('needsApply', true);
    expect([...failures(back), ...(await verifyWorld(world, plain.cluster)), ...(await goOn(world, plain))]).toEqual(
      [],
    );
    const machine = world.machine('cp-1');
    expect([machine.has(CA_CHAIN), machine.text(API_PROXY_CA)]).toEqual([false, machine.text(CLUSTER_CA)]);
    const forth = await rotateCaOn(world, await fileWith(next));
    expect(forth.planned).toHaveProperty('needsApply', true);
    expect([
      ...failures(forth),
      ...(await verifyWorld(world, (await fileWith(next)).cluster)),
      ...wrongChains(world),
      ...(await judge(world, next)),
    ]).toEqual([]);
  });
});
