import type { NetworkTraits } from '../../model/part-lists.ts';
import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

const DIRECTORY = '/etc/cni/net.d/';

/** Files that containerd reads as network configurations (go-cni). */
const IS_CONFIG = /\.(conf|conflist|json)$/;

export const cniConfigFirst = defineMachineRule({
  code: 'cni-config-first',
  severity: 'error',
  title: 'an old network configuration takes precedence over that of the network plugin',
  why:
    'containerd reads only the first file of /etc/cni/net.d by name. ' +
    'With the old one, no pod on the node gets a network',
  fix: 'remove the file',
  judgeMachine: ({ preflight: { remains } }, { parts: { network } }) => {
    const first = remains.filter((path) => winsOver(network, path));
    return complainOf(
      first.map((path) => `${path} comes before ${network.cniConfig}`),
      { fix: `rm ${first.join(' ')}` },
    );
  },
});

export function winsOver({ cniConfig }: NetworkTraits, path: string): boolean {
  const name = path.slice(DIRECTORY.length);
  return (
    cniConfig !== undefined &&
    path.startsWith(DIRECTORY) &&
    !name.includes('/') &&
    IS_CONFIG.test(name) &&
    name < cniConfig
  );
}
