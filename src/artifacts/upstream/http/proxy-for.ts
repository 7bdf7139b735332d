import { BlockList, isIP } from 'node:net';
import { AppError } from '../../../errors/app-error.ts';

const LOOPBACK = ['localhost', '127.0.0.0/8', '::1'];
const DEFAULT_PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };

/**
 * The proxy for a URL, or undefined for a direct connection. Reads HTTPS_PROXY, HTTP_PROXY and NO_PROXY in either case,
 * with the rules of Go programs such as kubectl. Throws `usage`, without the value, because it may contain a password.
 */
export function proxyFor(url: URL, env: NodeJS.ProcessEnv): URL | undefined {
  const variable = (name: string): string => env[name] || env[name.toLowerCase()] || '';
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const value = variable(name);
  const exceptions = [...LOOPBACK, ...variable('NO_PROXY').split(/[\s,]+/)];
  if (value === '' || exceptions.some((entry) => entry !== '' && covers(entry.toLowerCase(), url))) return undefined;
  const proxy = URL.parse(value.includes('://') ? value : `http://${value}`);
  if (proxy !== null && proxy.protocol in DEFAULT_PORTS) return proxy;
  throw new AppError('usage', `${name} is not the URL of an HTTP proxy`, {
    hint: 'write http://HOST:PORT or http://USER:PASSWORD@HOST:PORT. kubewright does not use SOCKS proxies',
  });
}

/**
 * An entry is `*`, an address, a range, a name with its subdomains, or `.name` for only the subdomains.
 * Names and addresses may have a port.
 */
function covers(entry: string, url: URL): boolean {
  if (entry === '*') return true;
  const host = withoutBrackets(url.hostname);
  if (entry.includes('/')) return isInRange(host, entry);
  const [, name = entry, port] = (isIP(entry) === 0 ? /^(.+):(\d+)$/.exec(entry) : null) ?? [];
  if (port !== undefined && port !== (url.port || DEFAULT_PORTS[url.protocol])) return false;
  const domain = withoutBrackets(name).replace(/^\*\./, '.');
  return host === domain || (isIP(host) === 0 && host.endsWith(domain.startsWith('.') ? domain : `.${domain}`));
}

function isInRange(host: string, range: string): boolean {
  const [, network = '', bits = ''] = /^(.+)\/(\d+)$/.exec(range) ?? [];
  const [family, maxBits] = isIP(host) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  if (isIP(host) === 0 || isIP(host) !== isIP(network) || Number(bits) > maxBits) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(bits), family);
  return list.check(host, family);
}

function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1');
}
