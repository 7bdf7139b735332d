import { manifestPath, PKI_DIR } from '../facts/kubernetes-paths.ts';
import { ENCRYPTION_FLAG, encryptionKeysIn, PLAIN_TEXT, type EncryptionKey } from '../model/encryption-config.ts';
import { ENCRYPTION_CONFIG } from '../shell/remote-paths.ts';
import { keepRecent } from '../util/keep-results.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

/** How often API servers check for a changed configuration (apiserver, encryptionconfig/controller). */
const LOOK_EVERY_MS = 60_000;
const SPREAD_MS = 17_000;

/** The configuration of an API server that other software has set up. */
export const FOREIGN_KEYS = `${PKI_DIR}/secrets_encryption.yaml`;

const idOf = ({ name, secret }: EncryptionKey): string => `${name} ${secret}`;
/** The simulation asks for the keys of each API server at every moment. */
const recent = keepRecent<readonly string[]>(20);

const OWN_FLAG = `--${ENCRYPTION_FLAG}=${ENCRYPTION_CONFIG}`;
const hasFlag = (server: SimMachine): boolean => server.text(manifestPath('kube-apiserver')).includes(OWN_FLAG);

/** The keys that the API server on this machine has loaded. */
export function keysInUse(server: SimMachine): readonly string[] {
  if (!hasFlag(server))
    return (encryptionKeysIn(server.text(FOREIGN_KEYS)) ?? [{ name: PLAIN_TEXT, secret: '' }]).map(idOf);
  const text = server.memory.encryption?.text ?? '';
  return recent(text, () => (encryptionKeysIn(text) ?? []).map(idOf));
}

/**
 * Simulates clients that constantly write a Secret through each API server, and read all Secrets through each one.
 * An unreadable Secret is a violation.
 */
export function useSecrets(world: SimWorld, serving: readonly SimMachine[]): void {
  const { cluster } = world;
  const servers = serving.filter((machine) => machine.has(ENCRYPTION_CONFIG) || !hasFlag(machine));
  if (cluster === undefined || servers.length === 0) return;
  for (const server of servers.filter(hasFlag)) readConfiguration(server, world.clock.now());
  const loaded = servers.map((server) => [server, keysInUse(server)] as const);
  for (const [server, [key]] of loaded) {
    const name = `default/by-${server.name}`;
    if (key !== undefined && cluster.secrets[name] !== key) cluster.secrets = { ...cluster.secrets, [name]: key };
  }
  for (const [server, keys] of loaded) {
    const unreadable = Object.entries(cluster.secrets).find(([, key]) => !keys.includes(key));
    if (unreadable !== undefined)
      world.violations.push(
        `the API server of ${server.name} cannot read Secret ${unreadable[0]}, ` +
          `which ${unreadable[1].split(' ')[0]} has encrypted`,
      );
  }
}

/** The API server reads the file when it starts, and then once a minute. */
function readConfiguration(server: SimMachine, nowMs: number): void {
  const now = server.memory.encryption;
  // Simulated machines start within the same second, but real ones do not. So this spreads the starts.
  const startedMs = now?.startedMs ?? nowMs - Number(server.address.split('.').at(-1)) * SPREAD_MS;
  const looks = Math.floor((nowMs - startedMs) / LOOK_EVERY_MS);
  if (now?.looks !== looks)
    server.memory = { ...server.memory, encryption: { text: server.text(ENCRYPTION_CONFIG), startedMs, looks } };
}
