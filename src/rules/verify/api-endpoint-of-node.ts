import { complainOf, judgeSeen } from '../rule.ts';
import { defineIdentityRule } from './identity-rule.ts';

/** Each control plane is an endpoint of the service `kubernetes`, with its own address. */
export const apiEndpointOfNode = defineIdentityRule({
  code: 'api-endpoint-missing',
  severity: 'error',
  title: 'the API server of the node is not an endpoint of the service kubernetes',
  why:
    'pods reach the API through that service. ' +
    'A missing control plane does not serve them, also when all others fail',
  fix: 'on the node, check --advertise-address in the manifest of the API server, and its log in /var/log/pods',
  judgeNode: (node, { snapshot }) =>
    node.role === 'worker'
      ? []
      : judgeSeen(
          snapshot.cluster,
          { node: node.name, what: 'endpoints of the service kubernetes' },
          ({ apiEndpoints }) =>
            apiEndpoints.includes(node.address)
              ? []
              : complainOf(
                  [`endpoints of default/kubernetes are ${apiEndpoints.join(', ') || 'none'}, without ${node.address}`],
                  { node: node.name },
                ),
        ),
});
