import { expect, it, vi } from 'vitest';
import { verifyCluster } from '../../../app/inspect/verify.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { AUTHORITIES } from '../../../facts/expiring-certificates.ts';
import { ETCD_PEER_CERTIFICATE } from '../../../facts/peer-certificate.ts';
import { certificateBlocks } from '../../../model/pem.ts';
import { applyOn, never } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimOperator } from '../../../sim/sim-operator.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { driftOn } from '../../../sim/testing/drift-on.ts';
import { fileWith } from '../../../sim/testing/small-file.ts';
import { rotateCaOn, rotateCaUntil, rotateSaKeyUntil } from '../testing/simulated-commands.ts';

vi.setConfig({ testTimeout: 120_000 });

const loaded = fileWith();
const deployed = new SimWorld(loaded.cluster, new VirtualClock());
await applyOn(deployed, loaded);

async function findingsOn(world: SimWorld) {
  const { fleet } = new SimOperator(world);
  return (await verifyCluster({ cluster: loaded.cluster, fleet, signal: never(), withPods: false })).findings;
}

it.each([
  ['rotate ca --prepare', rotateCaUntil(true)],
  ['rotate ca', rotateCaOn],
  ['rotate sa-key --prepare', rotateSaKeyUntil('both')],
  ['rotate sa-key --keep-old', rotateSaKeyUntil('signing')],
])('verify finds nothing new after %s', async (_, rotate) => {
  const world = copyWorld(deployed, loaded.cluster);
  const before = (await findingsOn(world)).map(({ code }) => code);
  expect((await rotate(world, loaded)).outcome?.exitCode).toBe(0);
  expect((await findingsOn(world)).filter(({ code }) => !before.includes(code))).toEqual([]);
  expect(await driftOn(world, loaded)).toEqual({ edits: [], pending: [], unseen: [] });
});

it('the advice about a CA that is due replaces that CA', async () => {
  const world = copyWorld(deployed, loaded.cluster);
  const [machine, path] = [world.machine('cp-1'), AUTHORITIES[1]!];
  const notAfter = new Date(Date.now() + 50 * 86_400_000).toISOString();
  // The simulation has no facts of CAs, so the test gives this one those of another certificate.
  const due = { ...machine.facts.certificates[ETCD_PEER_CERTIFICATE]!, notAfter, caLifeMs: 3650 * 86_400_000 };
  machine.facts = { ...machine.facts, certificates: { ...machine.facts.certificates, [path]: due } };
  const old = certificateBlocks(machine.text(path));
  expect(old).toHaveLength(1);
  const advice = async () =>
    (await findingsOn(world)).flatMap(({ code, command }) => (code === 'ca-expiry' ? command : []));
  expect(await advice()).toEqual(['kubewright rotate ca --prepare']);
  await rotateCaUntil(true)(world, loaded);
  expect(await advice()).toEqual(['kubewright rotate ca']);
  expect((await rotateCaOn(world, loaded)).outcome).toMatchObject({ exitCode: 0 });
  expect(certificateBlocks(machine.text(path))).toEqual([expect.not.toBeOneOf([...old])]);
});
