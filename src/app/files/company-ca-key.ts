import { createPrivateKey, type X509Certificate } from 'node:crypto';
import { AppError } from '../../errors/app-error.ts';
import { nameOf, readCertificates } from '../../model/ca-chain.ts';
import { caNoticeMs, daysOfPeriod, EXPIRED_CA_ADVICE, isCaDue, RENEWAL_DAYS } from '../../model/certificates.ts';
import type { Cluster } from '../../model/cluster.ts';
import { privateKeyIn } from '../../model/pem.ts';
import type { SlotId } from '../../plan/plan.ts';
import { CA_FIELD, COMPANY_CA_SLOTS } from '../../planners/nodes/company-ca.ts';
import type { OnProgress } from '../../util/progress.ts';
import { secretOf, whyMissing } from './operator-secrets.ts';

const DAY_MS = 86_400_000;

const unfit = (message: string, hint: string): AppError =>
  new AppError('cluster-file-invalid', `${CA_FIELD}: ${message}`, { changed: 'nothing', hint });

/** Throws `cluster-file-invalid` for commands that have read the cluster file without its other files. */
export function companyChain({ wide }: Cluster): string {
  const chain = wide.companyCa?.chain;
  if (chain === undefined) throw unfit('its certificate is missing or wrong', 'kubewright plan shows why');
  return chain;
}

function intermediateOf(cluster: Cluster): X509Certificate {
  const [intermediate] = readCertificates(companyChain(cluster));
  if (intermediate === undefined) throw new AppError('internal', 'the chain has passed the checks, but is empty');
  return intermediate;
}

const endsWithin = (days: number, { validTo }: X509Certificate, nowMs: number): boolean =>
  Date.parse(validTo) < nowMs + days * DAY_MS;

const lifeMsOf = ({ validFrom, validTo }: X509Certificate): number => Date.parse(validTo) - Date.parse(validFrom);

/** The same rule as that of `verify`. */
function dueWords(intermediate: X509Certificate, nowMs: number): string | undefined {
  const [name, { validTo }] = [nameOf(intermediate), intermediate];
  if (!isCaDue(validTo, lifeMsOf(intermediate), nowMs)) return undefined;
  return endsWithin(0, intermediate, nowMs)
    ? `${name} has expired on ${validTo}. A new cluster needs another one. In a running cluster, ${EXPIRED_CA_ADVICE}`
    : `${name} expires on ${validTo}, so verify fails. Write the next intermediate there, and run kubewright rotate ca --prepare`;
}

/** Why the chain cannot become that of a cluster now, and what to do. */
function flawOfDates(cluster: Cluster, nowMs: number): readonly [string, string] | undefined {
  // Otherwise `verify` would fail right after the run.
  const noticeDays = Math.ceil(caNoticeMs(lifeMsOf(intermediateOf(cluster))) / DAY_MS);
  const leastDays = Math.max(cluster.wide.renewalDays ?? RENEWAL_DAYS, noticeDays);
  for (const each of readCertificates(companyChain(cluster))) {
    if (Date.parse(each.validFrom) > nowMs)
      return [`${nameOf(each)} is not valid before ${each.validFrom}`, 'wait, or correct your clock'];
    if (endsWithin(leastDays, each, nowMs))
      return [
        `${nameOf(each)} is valid only until ${each.validTo}`,
        `get a certificate that is valid for more than ${leastDays} days`,
      ];
  }
  return undefined;
}

/** Throws `cluster-file-invalid` if the key is missing, or does not fit. */
function keyOf(cluster: Cluster): string {
  const intermediate = intermediateOf(cluster);
  const name = nameOf(intermediate);
  if (cluster.caKey === undefined) throw unfit(`this run needs the key of ${name}`, 'add key: { fromFile: PATH }');
  const key = privateKeyIn(secretOf(cluster.caKey, `the key of ${CA_FIELD}`, 'any text'));
  if (key === undefined)
    throw unfit('its key is not one unencrypted private key in PEM format', 'openssl pkey -in FILE converts a key');
  if (!intermediate.checkPrivateKey(createPrivateKey(key)))
    throw unfit(`its key does not belong to ${name}`, 'name the key of the first certificate in the file');
  return key;
}

/**
 * For `validate`, which does not know whether the cluster exists. A running one needs no key, and its intermediate may
 * be about to expire. Throws `cluster-file-invalid` for a key that is there, and does not fit.
 */
export function validateCompanyCa(
  cluster: Cluster,
  readsSecrets: boolean,
  nowMs = Date.now(),
): { readonly warnings: readonly string[]; readonly unchecked: readonly string[] } {
  if (cluster.wide.companyCa === undefined) return { warnings: [], unchecked: [] };
  const flaw = flawOfDates(cluster, nowMs);
  const words =
    dueWords(intermediateOf(cluster), nowMs) ?? (flaw && `${flaw[0]}. For a new cluster or rotate ca, ${flaw[1]}`);
  const warnings = words === undefined ? [] : [`warning: ${CA_FIELD}: ${words}`];
  if (!readsSecrets) return { warnings, unchecked: [] };
  const why = cluster.caKey === undefined ? 'the file names none' : whyMissing(cluster.caKey, 'any text');
  if (why === undefined) keyOf(cluster);
  const unchecked =
    why === undefined ? [] : [`the key of ${CA_FIELD}, which only a new cluster and rotate ca need: ${why}`];
  return { warnings, unchecked };
}

/**
 * Reads the key for a run in which the intermediate becomes the cluster's CA. No other run needs it.
 * Throws `cluster-file-invalid` if the key does not fit, or if the chain is not valid for long enough.
 */
export function companyCaSecrets(
  cluster: Cluster,
  { withIssuers, onProgress }: { readonly withIssuers: boolean; readonly onProgress: OnProgress },
  nowMs = Date.now(),
): ReadonlyMap<SlotId, Uint8Array> {
  const flaw = flawOfDates(cluster, nowMs);
  if (flaw !== undefined) throw unfit(...flaw);
  const [intermediate, key] = [intermediateOf(cluster), keyOf(cluster)];
  if (endsWithin(daysOfPeriod(cluster.wide.validityPeriod), intermediate, nowMs))
    onProgress(
      `${nameOf(intermediate)} expires on ${intermediate.validTo}, and the certificates that it signs stop working with it. Run kubewright rotate ca before`,
      'notice',
    );
  return new Map([
    [COMPANY_CA_SLOTS.key.slot, Buffer.from(key)],
    [COMPANY_CA_SLOTS.certificate.slot, Buffer.from(withIssuers ? companyChain(cluster) : String(intermediate))],
  ]);
}
