import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

const IS_PROXY = /^Environment=(https?_proxy|all_proxy)$/i;

export const proxyInherited = defineMachineRule({
  code: 'proxy-inherited',
  severity: 'warning',
  title: 'the kubelet would use an HTTP proxy that the cluster file does not have',
  why: 'the kubelet would also call the API through the proxy, which cannot reach it, and the node never becomes ready',
  fix:
    'name the proxy in spec.proxy, and remove it from the node: ' +
    'kubewright then excludes the addresses of the cluster',
  judgeMachine: ({ preflight: { leftovers } }, { wide }) => {
    if (wide.proxy !== undefined) return [];
    const inherited = leftovers.managerProxies
      .filter((name) => !/^no_proxy$/i.test(name))
      .map((name) => `systemd gives ${name} to every service (DefaultEnvironment, or systemctl set-environment)`);
    const ofKubelet = leftovers.unitFiles.filter(({ unit }) => unit === 'kubelet.service');
    const own = ofKubelet.flatMap(({ path, settings }) =>
      settings.filter((setting) => IS_PROXY.test(setting)).map((setting) => `${path}: ${setting}`),
    );
    return complainOf([...inherited, ...own]);
  },
});
