import { defineMachineRule } from './preflight-rule.ts';

export const searchDomainWildcard = defineMachineRule({
  code: 'search-domain-wildcard',
  severity: 'warning',
  title: 'a search domain of the machine answers every name',
  why:
    'pods try the search domains of their node first. ' +
    'Their connections to outside names then go to the wrong server',
  fix:
    "remove the domain from the machine's search list, " +
    'or name a file without it in kubelet.config.resolvConf of the node',
  judgeMachine: ({ node, preflight: { wildcardDomains = [] } }, { kubeletSettings }) =>
    kubeletSettings?.(node.name)['resolvConf'] === undefined
      ? wildcardDomains.map((domain) => `a random name below ${domain} has an address`)
      : [],
});
