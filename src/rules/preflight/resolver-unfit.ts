import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

/** The kubelet gives pods at most this many nameservers, because glibc reads no more. */
const MOST = 3;
const isLoopback = (server: string): boolean => /^127\.|^::1$/.test(server);
const isIPv6 = (server: string): boolean => server.includes(':');

export const resolverUnfit = defineMachineRule({
  code: 'resolver-unfit',
  severity: 'error',
  grades: 'an IPv6 nameserver is a notice if pods reach another one',
  title: "pods cannot use the machine's nameservers",
  why:
    'CoreDNS asks the nameservers of its node. Without one it does not start. With a loopback address it asks itself ' +
    'until it is stopped. Pods have only IPv4 addresses and do not reach an IPv6 nameserver',
  fix:
    'name a nameserver that pods can reach in /etc/resolv.conf, or run systemd-resolved. ' +
    'Pods then get the nameservers that it uses',
  judgeMachine: ({ preflight: { nameservers } }) => {
    if (nameservers.length === 0) return ['the resolver file for pods names no nameserver'];
    const given = nameservers.slice(0, MOST);
    const loopback = given
      .filter(isLoopback)
      .map((server) => `nameserver ${server} is a loopback address: in a pod, that is the pod itself`);
    const unreachable = given
      .filter((server) => isIPv6(server) && !isLoopback(server))
      .map((server) => `nameserver ${server} has an IPv6 address`);
    if (loopback.length > 0 || unreachable.length === given.length) return [...loopback, ...unreachable];
    return complainOf(unreachable, {
      severity: 'notice',
      title: 'pods do not reach one of the nameservers',
      fix: 'write the IPv4 nameservers first into /etc/resolv.conf. Each query to the other one fails and is repeated',
    });
  },
});
