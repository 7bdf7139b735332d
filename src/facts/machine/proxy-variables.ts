import { URL_LOGINS } from '../../util/credential-forms.ts';

const PROXY_VARIABLE = /^(?:https?|no|all|ftp)_proxy$/i;

/** Whether an environment variable sets a proxy, or the hosts that are reached without it. */
export function isProxyVariable(name: string): boolean {
  return PROXY_VARIABLE.test(name);
}

/** A URL or a list of URLs, without user names and passwords. */
export function withoutCredentials(value: string): string {
  return value.replaceAll(URL_LOGINS, '//');
}
