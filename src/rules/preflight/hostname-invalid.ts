import { defineMachineRule } from './preflight-rule.ts';

const MOST = 253;
const LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

export const hostnameInvalid = defineMachineRule({
  code: 'hostname-invalid',
  severity: 'error',
  title: 'the host name is not valid (RFC 1123)',
  why: 'the API server rejects programs that use it as the name of the node, such as agents for logs and storage',
  fix: 'run hostnamectl set-hostname NAME with the name of the node. Use lower-case letters, digits and hyphens',
  judgeMachine: ({ host: { identity } }) => {
    const { hostname } = identity;
    return hostname.length <= MOST && hostname.split('.').every((label) => LABEL.test(label))
      ? []
      : [`hostname says ${JSON.stringify(hostname)}`];
  },
});
