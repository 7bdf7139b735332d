// These packages are CommonJS. In a bundle, `await import` gives only their default export,
// so callers load this file instead.
import type { Agent } from 'node:http';
import type { SocketConstructorOpts, TcpNetConnectOpts } from 'node:net';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';

type Connecting = Pick<TcpNetConnectOpts, 'autoSelectFamily' | 'autoSelectFamilyAttemptTimeout'> &
  Pick<SocketConstructorOpts, 'signal'>;

/** The agent that reaches this URL through the proxy. */
export function agentFor({ protocol }: URL, proxy: URL, options: Connecting): Agent {
  return protocol === 'https:' ? new HttpsProxyAgent(proxy, options) : new HttpProxyAgent(proxy, options);
}
