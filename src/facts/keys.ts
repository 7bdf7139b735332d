import { known, unknown, type Fact, type FactKey } from '../plan/fact.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import type { FileFact, HostFacts, UnitFact } from './host-facts.ts';
import type { EncryptionFacts } from './encryption/encryption-facts.ts';
import type { OwnEtcdFacts } from './own-etcd/own-etcd.ts';
import { hasRemains, type LedgerFacts } from './ledger/ledger-facts.ts';
import type { View } from './snapshot.ts';
import { sha256 } from '../util/sha256.ts';
import { sharedByKey } from '../util/shared-by-key.ts';
import type { ProcessFact } from './machine/machine-facts.ts';

/** A fact about the host of a view. */
function hostKey<T>(key: string, of: (host: HostFacts) => Fact<T>, show: (value: T) => string): FactKey<View, T> {
  return { key, pick: ({ host }) => (host.state === 'known' ? of(host.value) : host), show };
}

/** A fact about the whole cluster. */
export function clusterKey<T>(
  key: string,
  of: (cluster: ClusterFacts) => T,
  show: (value: T) => string,
): FactKey<View, T> {
  return { key, pick: ({ cluster }) => (cluster.state === 'known' ? known(of(cluster.value)) : cluster), show };
}

export const fileKey = sharedByKey((path: string): FactKey<View, FileFact> =>
  hostKey(`file ${path}`, ({ files }) => asked(files[path], path), showFile),
);

/** The plan relies only on whether there are any. */
export const dnsCacheUsersKey = hostKey(
  'pods that use the DNS cache',
  ({ dnsCacheUsers = [] }) => known(dnsCacheUsers),
  (pods) => (pods.length === 0 ? 'none' : 'some'),
);

export const unitKey = sharedByKey((unit: string): FactKey<View, UnitFact> =>
  hostKey(
    `unit ${unit}`,
    ({ units }) => asked(units[unit], unit),
    ({ load, active, enabled }) => `${load}, ${active}, ${enabled}`,
  ),
);

export const sysctlKey = sharedByKey((name: string): FactKey<View, string | undefined> =>
  hostKey(
    `sysctl ${name}`,
    ({ sysctls }) => known(sysctls[name]),
    (value) => value ?? 'not in this kernel',
  ),
);

export const packageKey = sharedByKey((name: string): FactKey<View, string | undefined> =>
  hostKey(
    `package ${name}`,
    ({ packages }) => known(packages[name]),
    (value) => value ?? 'not installed',
  ),
);

/** Names and addresses in the certificate at this path. */
export const certificateKey = (path: string): FactKey<View, readonly string[]> =>
  hostKey<readonly string[]>(
    `names in ${path}`,
    ({ certificates }) => {
      const certificate = certificates[path];
      return certificate === undefined
        ? unknown(`${path} holds no certificate or was not inspected`)
        : known([...certificate.names, ...certificate.addresses]);
    },
    (names) => names.join(' '),
  );

/** The server of a kubeconfig. */
export const kubeconfigKey = (path: string): FactKey<View, string> =>
  hostKey(`server in ${path}`, ({ kubeconfigs }) => asked(kubeconfigs[path]?.server, path), String);

/** A fact about all processes with one name. */
export const processKey = <T extends string | boolean | number>(
  name: string,
  of: (processes: readonly ProcessFact[]) => T,
  question: string,
): FactKey<View, T> =>
  hostKey(
    `processes ${name} ${question}`,
    ({ processes }) => known(of(processes.filter((process) => process.name === name))),
    String,
  );

export const modulesKey: FactKey<View, readonly string[]> = hostKey(
  'kernel modules',
  ({ platform }) => known(platform.kernelModules),
  (names) => names.join(' '),
);

/**
 * If the runtime does not answer, it counts as having no images.
 * The step that starts it comes first, and a second import is harmless.
 */
export const imageKey = sharedByKey((name: string): FactKey<View, string | undefined> =>
  hostKey(
    `image ${name}`,
    ({ images }) => known(images.state === 'known' ? images.value[name] : undefined),
    (digest) => digest ?? 'absent',
  ),
);

/** The whole ledger, because every line affects a decision. */
export const ledgerKey: FactKey<View, LedgerFacts> = hostKey(
  'ledger',
  ({ ledger }) => asked(ledger, 'the ledger'),
  (ledger) =>
    hasRemains(ledger) || ledger.copies !== undefined
      ? `${ledger.items.length} entries, sha256 ${sha256(JSON.stringify(ledger)).slice(0, 12)}`
      : 'none',
);

/** The names of the keys, and which configuration is in use. */
export const encryptionFactsKey: FactKey<View, EncryptionFacts> = hostKey(
  'encryption of Secrets',
  ({ encryption }) => asked(encryption, 'the encryption of Secrets'),
  ({ keys }) => keys.join(' ') || 'none',
);

/** Data and members of etcd, as the machine itself knows them. */
export const ownEtcdKey: FactKey<View, OwnEtcdFacts> = hostKey(
  'etcd on the machine',
  ({ ownEtcd }) => asked(ownEtcd, 'etcd on the machine'),
  ({ log, members }) =>
    log === undefined ? 'no data' : `term ${log.term}, index ${log.committed}, ${members.length} members`,
);

/** Any fact about the platform. The planner chooses it. */
export const platformKey = <T extends string | boolean | number>(
  question: string,
  of: (host: HostFacts) => T,
): FactKey<View, T> => hostKey(question, (host) => known(of(host)), String);

function asked<T>(value: T | undefined, what: string): Fact<T> {
  return value === undefined ? unknown(`${what} was not inspected`) : known(value);
}

function showFile(file: FileFact): string {
  if (file.type === 'file') return `sha256 ${file.sha256.slice(0, 12)}, ${file.mode}, ${file.owner}`;
  return file.type === 'link' ? `link to ${file.target}` : file.type;
}
