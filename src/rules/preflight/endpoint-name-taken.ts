import { defineMachineRule } from './preflight-rule.ts';
import { HOSTS_FILE } from '../../facts/kubernetes-paths.ts';

const LOOPBACK = '127.0.0.1';

export const endpointNameTaken = defineMachineRule({
  code: 'endpoint-name-taken',
  severity: 'error',
  title: 'the name of the API endpoint has another address',
  why:
    "on every node it must lead to the node's own proxy. " +
    'Another line in /etc/hosts takes precedence, and without "files" the whole file is ignored',
  fix: 'remove the line from /etc/hosts, and write "files" first in the line "hosts" of /etc/nsswitch.conf',
  judgeMachine: ({ host: { files }, preflight: { hostsSources } }, { wide: { endpoint } }) => {
    const file = files[HOSTS_FILE];
    const lines = file?.type === 'file' ? (file.text ?? '').split('\n') : [];
    const elsewhere = lines.filter((line) => {
      const [address = '', ...names] = (line.split('#')[0] ?? '').split(/\s+/).filter((word) => word !== '');
      return address !== LOOPBACK && names.includes(endpoint.host);
    });
    const isFilesLate =
      hostsSources.length > 0 &&
      (hostsSources.includes('files') ? hostsSources.indexOf('files') > positionOf(hostsSources, 'dns') : true);
    return [
      ...elsewhere.map((line) => `${HOSTS_FILE}: ${line}`),
      ...(isFilesLate ? [`/etc/nsswitch.conf: hosts: ${hostsSources.join(' ')}`] : []),
    ];
  },
});

function positionOf(sources: readonly string[], name: string): number {
  return sources.includes(name) ? sources.indexOf(name) : sources.length;
}
