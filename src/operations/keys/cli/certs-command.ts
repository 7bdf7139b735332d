import { buildRouteMap } from '@stricli/core';
import type { AllowList } from '../../../app/consents/allow.ts';
import type { CliContext } from '../../../cli/context.ts';
import { carryOutFlags, type CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { allowFlag } from '../../../cli/flags/consent-flags.ts';
import { commonFlags, fileAliases, fileFlag } from '../../../cli/flags/flags.ts';
import { sudoFlags } from '../../../cli/flags/login-flags.ts';
import { buildCommand } from '../../../cli/help/build-command.ts';
import { describeCommand } from '../../../cli/help/describe.ts';
import { rotateCaAllows, rotateSaKeyAllows } from '../allow.ts';
import type { RotateCaFlags } from './rotate-ca.ts';
import type { RotateSaKeyFlags } from './rotate-sa-key.ts';
import type { CertsFlags } from './certs.ts';

/** A flag without a value. */
const wish = (brief: string) => ({ kind: 'boolean', optional: true, withNegated: false, brief }) as const;

const list = buildCommand<CertsFlags, []>({
  loader: async () => (await import('./certs.ts')).certs,
  parameters: { flags: { ...fileFlag, ...sudoFlags, ...commonFlags }, aliases: fileAliases },
  docs: describeCommand({
    brief: 'list the certificates of every node',
    text: [
      'Lists every certificate of every node with its file, the days left and its expiry date. The first to expire comes first. The list includes certificates in kubeconfigs and the serving certificates of kubelets.',
      'It only reads files, so it also works after all have expired. It exits with 4 if a node is unreachable, 7 if a file is damaged.',
      'A timer on each control plane, and kubewright apply, renew its certificates if they expire within 60 days, or within spec.controlPlane.certificateRenewalDays. kubewright certs renew renews them at once. Kubelets renew their own.',
    ].join('\n'),
    examples: ['kubewright certs', "kubewright certs -o json | jq '.certificates[] | select(.daysLeft < 30)'"],
  }),
});

const renew = buildCommand<CarryOutFlags, []>({
  loader: async () => (await import('./certs-renew.ts')).renewCertificates,
  parameters: {
    flags: {
      ...carryOutFlags,
    },
    aliases: { ...fileAliases, y: 'yes' },
  },
  docs: describeCommand({
    brief: 'renew the certificates now, also after they have expired',
    text: [
      'Renews the certificates of all control planes, one after another, and only while etcd keeps its quorum. It restarts the components that use them, and checks which certificates the ports show.',
      'It also works after everything has expired and no API server answers. Then it uses only SSH and the files on the nodes, and gives new certificates to kubelets whose own have expired.',
      'Kubelets with a valid certificate renew it themselves. CAs stay as they are. If the command is interrupted, run it again.',
    ].join('\n'),
    examples: [
      'kubewright certs renew --dry-run',
      'kubewright certs renew',
      'kubewright certs renew -f prod.yaml --yes',
    ],
  }),
});

/** With `--yes`, the user must also name the cluster. */
const namedClusterFlags = (code: string, list: AllowList) =>
  ({
    ...allowFlag(list),
    yes: wish(`do not ask; also needs --allow ${code}=CLUSTER`),
  }) as const;

const ca = buildCommand<RotateCaFlags, []>({
  loader: async () => (await import('./rotate-ca.ts')).rotateCa,
  parameters: {
    flags: {
      ...carryOutFlags,
      prepare: wish(
        'only let all nodes trust the new CAs, so that users can get new kubeconfigs before the old ones stop working',
      ),
      ...namedClusterFlags('rotate-ca', rotateCaAllows),
    },
    aliases: { ...fileAliases, y: 'yes' },
  },
  docs: describeCommand({
    brief: 'rotate the CAs of a running cluster',
    text: [
      'Makes new CAs for the cluster, for etcd and for the front proxy, and issues all certificates again, also those of kubelets. kubewright rotate sa-key rotates the key for service account tokens.',
      'With spec.controlPlane.ca, the intermediate in the cluster file becomes the CA of the cluster. Only the first run needs its key.',
      'The cluster keeps working. First every node trusts the old and the new CAs, then all certificates change, and then the old CAs are removed. Each round starts when all nodes have passed the one before. It takes about 10 minutes for three control planes.',
      'Workloads whose service accounts have permissions in the API restart, one pod after another. The kubeconfigs of users stop working. To replace them first, run the command with --prepare. New kubeconfigs then work before and after the rest.',
      'All nodes must be reachable, except workers that are down and that you name with --allow unreachable=NODE. If the command is interrupted, run it again: it continues.',
    ].join('\n'),
    examples: [
      'kubewright rotate ca --dry-run',
      'kubewright rotate ca --prepare',
      'kubewright rotate ca -f prod.yaml --yes --allow rotate-ca=prod',
    ],
  }),
});

const saKey = buildCommand<RotateSaKeyFlags, []>({
  loader: async () => (await import('./rotate-sa-key.ts')).rotateSaKey,
  parameters: {
    flags: {
      ...carryOutFlags,
      prepare: wish('only let API servers accept the new key, so that clients outside the cluster can learn it first'),
      keepOld: wish('stop while old tokens still work, so that users can replace theirs'),
      ...namedClusterFlags('rotate-sa-key', rotateSaKeyAllows),
    },
    aliases: { ...fileAliases, y: 'yes' },
  },
  docs: describeCommand({
    brief: 'rotate the key that signs service account tokens',
    text: [
      'Makes a new key for the tokens with which pods authenticate to the API, and gives all pods new tokens. If the API servers extend the expiry of tokens, workloads that use the API restart.',
      'First every API server accepts the new key too, then all of them sign with it, and then the old key is removed. Each round starts when all API servers have passed the one before. It takes about 12 minutes for three control planes. For five minutes, it waits for clients that read their token only from time to time.',
      'Tokens that users created stop working, and so do copies of tokens in Secrets. To replace them first, run the command with --keep-old, and later without it.',
      'All nodes must be reachable, except workers that are down and that you name with --allow unreachable=NODE. If the command is interrupted, run it again: it continues.',
    ].join('\n'),
    examples: [
      'kubewright rotate sa-key --dry-run',
      'kubewright rotate sa-key --keep-old',
      'kubewright rotate sa-key -f prod.yaml --yes --allow rotate-sa-key=prod',
    ],
  }),
});

export const certsCommands = buildRouteMap<string, CliContext>({
  routes: { list, renew },
  defaultCommand: 'list',
  docs: describeCommand({
    brief: 'list and renew the certificates of every node',
    text: 'Lists the certificates of every node, and renews them. kubewright certs is short for kubewright certs list.',
    examples: ['kubewright certs', 'kubewright certs renew'],
  }),
});

const encryptionKey = buildCommand<CarryOutFlags, []>({
  loader: async () => (await import('./rotate-encryption-key.ts')).rotateEncryptionKey,
  parameters: {
    flags: carryOutFlags,
    aliases: { ...fileAliases, y: 'yes' },
  },
  docs: describeCommand({
    brief: 'rotate the key with which API servers encrypt Secrets in etcd',
    text: [
      'Adds a new key on every control plane, encrypts all Secrets with it, and removes the old key. The API servers keep running, and Secrets stay readable. It takes about three minutes, because API servers look for new keys once a minute.',
      'All control planes must be reachable. If the command is interrupted, run it again: it finishes the rotation.',
      'Backups of kubewright contain their key. If you take etcd snapshots yourself, keep a copy of /etc/kubewright/api-server/encryption.json with each.',
    ].join('\n'),
    examples: [
      'kubewright rotate encryption-key --dry-run',
      'kubewright rotate encryption-key',
      'kubewright rotate encryption-key -f prod.yaml --yes',
    ],
  }),
});

export const rotateCommands = buildRouteMap<string, CliContext>({
  routes: { ca, 'sa-key': saKey, 'encryption-key': encryptionKey },
  docs: describeCommand({
    brief: 'rotate the CAs, the service account key or the encryption key',
    text: 'Rotates the keys of a running cluster, without downtime.',
    examples: ['kubewright rotate ca', 'kubewright rotate sa-key', 'kubewright rotate encryption-key'],
  }),
});
