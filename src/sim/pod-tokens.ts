import { createPublicKey } from 'node:crypto';
import { NEW_SA_PUBLIC_KEY, SA_KEY, SA_PUBLIC_KEYS } from '../operations/keys/facts/sa-keys.ts';
import { publicKeyBlocks } from '../model/pem.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';
import { setTokens, tokensOn } from './tokens-in-use.ts';

/** Programs read the file with their token at least this often. */
const READ_AGAIN_MS = 300_000;

const publicHalves = new Map<string, string>();

/** The key in `sa.key`. Computed once, because a sweep has the same texts many times. */
function signingKeyOn(machine: SimMachine): string {
  const text = machine.text(SA_KEY);
  const found = publicHalves.get(text) ?? createPublicKey(text).export({ format: 'pem', type: 'spki' }).toString();
  publicHalves.set(text, found);
  return found;
}

/** The keys with which API servers sign at this moment. Clients may ask any of them for a token. */
export const signingKeysIn = (world: SimWorld): readonly string[] => [
  ...new Set(world.servers().flatMap((server) => tokensOn(server).apiServer?.signs ?? [])),
];

/** Starts the controller manager. It gets its own tokens from any API server. */
export function startControllers(world: SimWorld, machine: SimMachine): void {
  setTokens(machine, { controllers: { signs: signingKeyOn(machine), tokens: signingKeysIn(world) } });
}

/**
 * Simulates pods on every node that use the API all the time. New ones start all the time too, with a token of any API
 * server. A token that some API server rejects is a violation.
 * Only a rotation of the key can cause one, so nothing is simulated without it.
 */
export function watchTokens(world: SimWorld): void {
  if (world.cluster === undefined || [...world.machines.values()].every((machine) => !machine.has(NEW_SA_PUBLIC_KEY)))
    return;
  const servers = world.servers();
  for (const server of servers)
    if (tokensOn(server).apiServer === undefined)
      setTokens(server, {
        apiServer: { signs: signingKeyOn(server), accepts: publicKeyBlocks(server.text(SA_PUBLIC_KEYS)) },
      });
  for (const server of servers) if (tokensOn(server).controllers === undefined) startControllers(world, server);
  world.cluster.secretToken ??= tokensOn(servers[0] as SimMachine).controllers?.signs;
  const [signing, nowMs] = [signingKeysIn(world), world.clock.now()];
  for (const machine of [...world.machines.values()].filter(({ hasKubelet }) => hasKubelet)) {
    const { files: before, usedUntilMs } = tokensOn(machine);
    const files = [...new Set([...before, ...signing])];
    const used = Object.entries(usedUntilMs).filter(([, untilMs]) => untilMs >= nowMs);
    setTokens(machine, {
      files,
      usedUntilMs: Object.fromEntries([...used, ...files.map((key) => [key, nowMs + READ_AGAIN_MS] as const)]),
    });
  }
  for (const server of servers)
    for (const problem of rejectedBy(server, world))
      if (!world.violations.includes(problem)) world.violations.push(problem);
}

function rejectedBy(server: SimMachine, { machines, cluster }: SimWorld): readonly string[] {
  const accepts = tokensOn(server).apiServer?.accepts ?? [];
  const isRejected = (key: string): boolean => !accepts.includes(key);
  return [
    ...[...machines.values()].flatMap((machine) => {
      const { usedUntilMs, controllers } = tokensOn(machine);
      return [
        ...(Object.keys(usedUntilMs).some(isRejected)
          ? [`the API server of ${server.name} rejects tokens of pods on ${machine.name}`]
          : []),
        ...(controllers?.tokens.some(isRejected) === true
          ? [`the API server of ${server.name} rejects the controller manager of ${machine.name}`]
          : []),
      ];
    }),
    ...(cluster?.secretToken !== undefined && isRejected(cluster.secretToken)
      ? [`the API server of ${server.name} rejects the token in a Secret`]
      : []),
  ];
}
