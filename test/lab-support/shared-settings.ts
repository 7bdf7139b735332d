import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SUDO_USER } from './sudo-users.ts';
import { SHARED_LAB, writeClusterFile, type Machine } from './test-lab.ts';

const PASSWORD_FILE = 'registry-password';
export const PROXY = 'http://10.88.220.1:9';
export const REGISTRY = 'registry.kwtest.invalid';
export const REGISTRY_USER = 'nodes';

/** The control plane and the worker with their own settings. */
export const SET_APART = { controlPlane: 'cp-2', worker: 'w-1' } as const;
/** The machine that allows no login as root. */
export const BY_SUDO = 'cp-3';
export const OWN_MAX_PODS = 120;

/**
 * One setting of every kind, for all nodes. No server answers at the address of the proxy, so requests within the
 * cluster would fail if they went there.
 */
const forAll = (ofLeaders: object): object => ({
  controlPlane: {
    controllerManager: { extraArgs: { 'terminated-pod-gc-threshold': 1000, ...ofLeaders } },
    scheduler: { extraArgs: { 'kube-api-qps': 60, ...ofLeaders } },
    etcd: { extraArgs: { 'quota-backend-bytes': 4_294_967_296 } },
  },
  kubeProxy: { config: { iptables: { localhostNodePorts: false } } },
  proxy: { httpProxy: PROXY, httpsProxy: PROXY, noProxy: [] },
  registries: {
    'docker.io': { mirrors: [`https://${REGISTRY}/v2/docker.io`] },
    [REGISTRY]: { credentials: { username: REGISTRY_USER, password: { fromFile: PASSWORD_FILE } } },
  },
});

/**
 * For tests that take no leader away. On an overloaded host, the API can stall for longer than a default lease,
 * and the controller manager and the scheduler then exit.
 */
export const LONG_LEASES = { 'leader-elect-lease-duration': '90s', 'leader-elect-renew-deadline': '80s' };

const ownSettings = (address: string): object => ({
  controllerManager: { extraArgs: { 'bind-address': '0.0.0.0' } },
  scheduler: { extraArgs: { 'bind-address': address } },
  etcd: { extraArgs: { 'listen-metrics-urls': `http://127.0.0.1:2381,http://${address}:2381` } },
});

/**
 * Writes the shared cluster's file, and next to it, once, the password that it refers to.
 * `spec` replaces the lab's own keys. `ofLeaders` has further flags of the controller manager and the scheduler.
 */
export async function writeSharedClusterFile(
  path: string,
  machines: readonly Machine[],
  spec: object = {},
  ofLeaders: object = {},
): Promise<void> {
  const password = join(dirname(path), PASSWORD_FILE);
  if (!existsSync(password)) writeFileSync(password, `${randomBytes(24).toString('hex')}\n`, { mode: 0o600 });
  const address = machines.find(({ name }) => name === SET_APART.controlPlane)?.address ?? '';
  const ofNode = {
    [SET_APART.controlPlane]: ownSettings(address),
    [SET_APART.worker]: { kubelet: { config: { maxPods: OWN_MAX_PODS } } },
    [BY_SUDO]: { ssh: { user: SUDO_USER } },
  };
  await writeClusterFile(SHARED_LAB.name, path, ofNode, { ...spec, ...forAll(ofLeaders) });
}

/** The password that the shared cluster's file refers to. */
export function registryPassword(directory: string): string {
  return readFileSync(join(directory, PASSWORD_FILE), 'utf8').trim();
}
