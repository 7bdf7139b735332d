const PROXY_VARIABLE = /^(?:https?|no|all|ftp)_proxy$/i;
const CREDENTIALS = /\/\/[^/@\s]*@/g;

/** Whether an environment variable sets a proxy, or the hosts that are reached without it. */
export function isProxyVariable(name: string): boolean {
  return PROXY_VARIABLE.test(name);
}

/** A URL or a list of URLs, without user names and passwords. */
export function withoutCredentials(value: string): string {
  return value.replaceAll(CREDENTIALS, '//');
}
