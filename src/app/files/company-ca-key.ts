import { createPrivateKey } from 'node:crypto';
import { AppError } from '../../errors/app-error.ts';
import { nameOf, readCertificates } from '../../model/ca-chain.ts';
import { daysOfPeriod, RENEWAL_DAYS } from '../../model/certificates.ts';
import type { Cluster } from '../../model/cluster.ts';
import { privateKeyIn } from '../../model/pem.ts';
import type { SlotId } from '../../plan/plan.ts';
import { CA_FIELD, COMPANY_CA_SLOTS } from '../../planners/nodes/company-ca.ts';
import type { OnProgress } from '../../util/progress.ts';
import { secretOf } from './operator-secrets.ts';

const DAY_MS = 86_400_000;

const unfit = (message: string, hint: string): AppError =>
  new AppError('cluster-file-invalid', `${CA_FIELD}: ${message}; nothing was changed`, { hint });

/** Throws `cluster-file-invalid` for commands that have read the cluster file without its other files. */
export function companyChain({ wide }: Cluster): string {
  const chain = wide.companyCa?.chain;
  if (chain === undefined) throw unfit('its certificate is missing or wrong', 'kubewright plan shows why');
  return chain;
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
  const { wide, caKey } = cluster;
  const text = companyChain(cluster);
  const chain = readCertificates(text);
  const [intermediate] = chain;
  if (intermediate === undefined) throw new AppError('internal', 'the chain has passed the checks, but is empty');
  const leastDays = wide.renewalDays ?? RENEWAL_DAYS;
  const endsWithin = (days: number, { validTo } = intermediate): boolean => Date.parse(validTo) < nowMs + days * DAY_MS;
  for (const each of chain) {
    if (Date.parse(each.validFrom) > nowMs)
      throw unfit(`${nameOf(each)} is not valid before ${each.validFrom}`, 'wait, or correct your clock');
    if (endsWithin(leastDays, each))
      throw unfit(
        `${nameOf(each)} is valid only until ${each.validTo}`,
        `get a certificate that is valid for more than ${leastDays} days`,
      );
  }
  const name = nameOf(intermediate);
  if (caKey === undefined) throw unfit(`this run needs the key of ${name}`, 'add key: { fromFile: PATH }');
  const key = privateKeyIn(secretOf(caKey, `the key of ${CA_FIELD}`, 'any text'));
  if (key === undefined)
    throw unfit('its key is not one unencrypted private key in PEM format', 'openssl pkey -in FILE converts a key');
  if (!intermediate.checkPrivateKey(createPrivateKey(key)))
    throw unfit(`its key does not belong to ${name}`, 'name the key of the first certificate in the file');
  if (endsWithin(daysOfPeriod(wide.validityPeriod)))
    onProgress(
      `${name} expires on ${intermediate.validTo}, and the certificates that it signs stop working with it. Run kubewright rotate ca before`,
      'notice',
    );
  return new Map([
    [COMPANY_CA_SLOTS.key.slot, Buffer.from(key)],
    [COMPANY_CA_SLOTS.certificate.slot, Buffer.from(withIssuers ? text : String(intermediate))],
  ]);
}
