import type { ComponentArg } from './cluster.ts';

export const ISSUER_FLAG = 'service-account-issuer';
export const AUDIENCES_FLAG = 'api-audiences';

/** The issuer that kubeadm gives an API server. */
export const usualIssuer = (dnsDomain: string): string => `https://kubernetes.default.svc.${dnsDomain}`;

/** The service account tokens that an API server accepts. */
export interface AcceptedTokens {
  /** It signs with the first one. */
  readonly issuers: readonly string[];
  /** A pod's token gets all of them, and must have one of them. */
  readonly audiences: readonly string[];
}

export const valuesOfFlag = (flags: readonly ComponentArg<string>[], flag: string): readonly string[] =>
  flags.flatMap(({ name, value }) => (name === flag ? [String(value)] : []));

/** As kube-apiserver reads its flags (pkg/kubeapiserver/options/authentication.go). Both flags may be repeated. */
export function acceptedTokens(flags: readonly ComponentArg<string>[], dnsDomain: string): AcceptedTokens {
  const given = valuesOfFlag(flags, ISSUER_FLAG);
  const issuers = given.length === 0 ? [usualIssuer(dnsDomain)] : given;
  const audiences = valuesOfFlag(flags, AUDIENCES_FLAG).flatMap((list) => (list === '' ? [] : list.split(',')));
  return { issuers, audiences: audiences.length === 0 ? issuers : audiences };
}
