import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { ENCRYPTION_FLAG } from '../../model/encryption-config.ts';
import {
  NO_FEATURES,
  featuresOfRecord,
  featuresOfVersion,
  withAsked,
  without,
  type Features,
} from '../../model/features.ts';
import { triedFeatures } from '../../facts/recorded-features.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { APPLIED_ENTRY, APPLIED_SETTINGS, type AppliedSettings } from '../documents/applied-settings.ts';
import { featuresOfFlags } from '../documents/default-flags.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { defaultsOfCopies } from './defaults-of-copies.ts';
import { heldFlags, type HeldComponents } from './component-changes.ts';
import { isListOf, readYaml } from '../../facts/read-yaml.ts';
import { isFields } from '../../util/fields.ts';

/** Fields of the cluster's ClusterConfiguration that are compared with the file. */
export interface HeldConfiguration extends HeldComponents {
  readonly clusterName?: string;
  readonly kubernetesVersion?: string;
  readonly controlPlaneEndpoint?: string;
  readonly encryptionAlgorithm?: string;
  readonly certificateValidityPeriod?: string;
  readonly networking?: { readonly podSubnet?: string; readonly serviceSubnet?: string; readonly dnsDomain?: string };
  readonly apiServer?: NonNullable<HeldComponents['apiServer']> & { readonly certSANs?: readonly string[] };
  readonly etcd?: {
    readonly local?: NonNullable<HeldComponents['apiServer']> & { readonly peerCertSANs?: readonly string[] };
  };
}

const heldKey = (name: string, entry: string) =>
  clusterKey(
    `${name} ${entry}`,
    ({ configMaps }: ClusterFacts) => configMaps[name]?.[entry] ?? '',
    (text) => `${text.length} characters`,
  );

const CONFIGURATION = { configMap: 'kube-system/kubeadm-config', entry: 'ClusterConfiguration' } as const;
const SETTINGS = { configMap: APPLIED_SETTINGS, entry: APPLIED_ENTRY } as const;

interface Entry<T> {
  /** Undefined if it was not observed, does not exist or cannot be read. */
  readonly value: T | undefined;
  readonly isBroken: boolean;
}

function held<T>(
  board: DraftBoard,
  { configMap, entry }: { readonly configMap: string; readonly entry: string },
  isIt: (value: unknown) => value is T,
): Entry<T> {
  const text = board.read(undefined, heldKey(configMap, entry)) ?? '';
  const value = text === '' ? undefined : readYaml(text);
  return isIt(value) ? { value, isBroken: false } : { value: undefined, isBroken: text !== '' };
}

const isText = (value: unknown): value is string => typeof value === 'string';

function isComponent(value: unknown): boolean {
  if (value === undefined || value === null) return true;
  return (
    isFields(value) &&
    isListOf(value['extraArgs'], isFields) &&
    ['certSANs', 'peerCertSANs'].every((names) => isListOf(value[names], isText))
  );
}

function isConfiguration(value: unknown): value is HeldConfiguration {
  if (!isFields(value)) return false;
  const etcd = value['etcd'];
  return [
    value['apiServer'],
    value['controllerManager'],
    value['scheduler'],
    isFields(etcd) ? etcd['local'] : undefined,
  ].every(isComponent);
}

function isAppliedSettings(value: unknown): value is AppliedSettings {
  return (
    isFields(value) &&
    isText(value['networkPlugin']) &&
    isFields(value['kubelet']) &&
    (value['kubeProxy'] === undefined || isFields(value['kubeProxy']))
  );
}

/** kubeadm's ClusterConfiguration. Undefined if it was not observed, does not exist or cannot be read. */
export function heldConfiguration(board: DraftBoard): HeldConfiguration | undefined {
  return held(board, CONFIGURATION, isConfiguration).value;
}

/**
 * The settings of the last `apply`, as kubewright recorded them. kubeadm and the API server store them in other forms
 * (`5m` as `5m0s`).
 */
export function appliedSettings(board: DraftBoard): AppliedSettings | undefined {
  return held(board, SETTINGS, isAppliedSettings).value;
}

/** Entries that exist but cannot be read, so the file cannot be compared with them. */
export function brokenRecords(board: DraftBoard): readonly { readonly configMap: string; readonly entry: string }[] {
  return [
    ...(held(board, CONFIGURATION, isConfiguration).isBroken ? [CONFIGURATION] : []),
    ...(held(board, SETTINGS, isAppliedSettings).isBroken ? [SETTINGS] : []),
  ];
}

/** The features that count only while the file lists them, after the steps so far. */
export function triedDefaults(board: DraftBoard): Features {
  const cluster = board.peek();
  return cluster.state === 'known' ? triedFeatures(cluster.value) : NO_FEATURES;
}

/** The features of a running cluster, with those that only some nodes may have. */
export function defaultsOfCluster(board: DraftBoard): Features {
  return withAsked(settledDefaults(board), [...triedDefaults(board)]);
}

type Asking = Pick<ClusterWide, 'defaults'>;

/** The features that a running cluster keeps with this file. */
export function keptDefaults(board: DraftBoard, { defaults }: Asking): Features {
  return without(defaultsOfCluster(board), without(triedDefaults(board), withAsked(NO_FEATURES, defaults)));
}

/** The features that an earlier kubewright has dropped from the record, because it did not know them. */
export function lostDefaults(board: DraftBoard): Features {
  return appliedSettings(board) === undefined
    ? NO_FEATURES
    : without(defaultsOfCopies(board), defaultsOfCluster(board));
}

/** The features that `apply` gives a running cluster. */
export function wantedDefaults(board: DraftBoard, wide: Asking): Features {
  return withAsked(new Set([...keptDefaults(board, wide), ...lostDefaults(board)]), wide.defaults);
}

/** If a run died before it recorded the features, the flags show them. */
function settledDefaults(board: DraftBoard): Features {
  const applied = appliedSettings(board);
  const ofFlags = featuresOfFlags(heldFlags(heldConfiguration(board) ?? {}));
  const recorded = applied === undefined ? ofFlags : featuresOfRecord(applied);
  // Encrypted Secrets cannot be read without the key, even if the record is older.
  if (recorded.has('encrypted-secrets') || !usesOwnKeyFile(board)) return recorded;
  return withAsked(recorded, ofFlags.has('encrypted-secrets') ? [...featuresOfVersion(3)] : ['encrypted-secrets']);
}

/** A user may name another file, with keys that kubewright does not manage. */
function usesOwnKeyFile(board: DraftBoard): boolean {
  return heldFlags(heldConfiguration(board) ?? {}).apiServer.some(
    ({ name, value }) => name === ENCRYPTION_FLAG && value === ENCRYPTION_CONFIG,
  );
}

/** Whether kubeadm gives API servers a file with keys for Secrets. */
export function configuresEncryption(board: DraftBoard): boolean {
  return heldFlags(heldConfiguration(board) ?? {}).apiServer.some(({ name }) => name === ENCRYPTION_FLAG);
}
