import type { Role } from './cluster.ts';

const KEYS = {
  'control-plane':
    "the CA keys, the service account key, the encryption key, any upload key, and etcd's data with all Secrets",
  worker: 'the key of its kubelet, and any registry passwords',
} as const satisfies Record<Role, string>;

/** Kubernetes cannot revoke a certificate, so only a new CA ends that of a kubelet. */
const ROTATIONS = {
  'control-plane':
    'run kubewright rotate ca, rotate sa-key and rotate encryption-key, and change the passwords in your Secrets',
  worker: 'run kubewright rotate ca',
} as const satisfies Record<Role, string>;

/** The secrets on a machine that kubewright could not clean. */
export const keysLeftOn = (machine: string, role: Role): string => `${machine} still has ${KEYS[role]}`;

/** The same for a cluster that goes on, with the rotation that makes these keys worthless. */
export const keysToRotate = (machine: string, role: Role): string =>
  `${keysLeftOn(machine, role)}. Unless you wipe its disk, ${ROTATIONS[role]}`;
