import { mkdirSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeRoot } from '../../actions/testing/run-compiled.ts';
import { KEEPALIVED_CONFIG } from '../../facts/virtual-address.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { contextOf } from '../../model/cluster.ts';
import { means } from '../board/step-types.ts';
import { virtualAddressFiles } from './virtual-address.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { CONFIG_DIR } from '../../shell/remote-paths.ts';

const ADDRESS = '10.0.0.100';
const RESTART = `systemctl try-restart ${VIRTUAL_ADDRESS_UNIT}`;

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  root.moves(CONFIG_DIR);
  mkdirSync(root.at(CONFIG_DIR), { recursive: true });
  writeFileSync(root.at('calls'), '');
  root.standIn('curl');
  root.standIn('systemctl', `[ "$1" != try-restart ] || : > ${root.at('moved')}`);
  root.standIn('ip', `case "$*" in *' ${ADDRESS}/32') [ -e ${root.at('moved')} ] || echo held ;; esac`);
});
afterEach(() => root.remove());

function configure(address: string): void {
  const cluster = clusterOf(plainEntry);
  const files = virtualAddressFiles(contextOf(cluster, cluster.nodes[0]!), {
    address,
    heldOn: 'eth0',
    talksOn: 'eth0',
  });
  writeFileSync(root.at(KEEPALIVED_CONFIG), files.find(({ path }) => path === KEEPALIVED_CONFIG)!.text);
}

const handOver = () => root.run([means({ kind: 'address-handed-over', node: 'cp-1' })]);

it('a holder hands over the address of its keepalived, which need not be in the certificates any more', () => {
  configure(ADDRESS);
  expect(handOver()).toMatchObject({ exitCode: 0, output: [] });
  expect(root.calls()).toContain(RESTART);
  expect(root.calls().find((line) => line.startsWith('curl'))).toContain(
    `https://kubernetes:6443/readyz --resolve kubernetes:6443:${ADDRESS}`,
  );
});

it.each([undefined, '10.0.0.101'])(
  'a control plane that holds nothing keeps its keepalived running (%s)',
  (address) => {
    if (address !== undefined) configure(address);
    expect(handOver()).toMatchObject({ exitCode: 0, output: [] });
    expect(root.calls()).not.toContain(RESTART);
  },
);

it.each([
  ['rejects the connection', 7, 1],
  ['only answers ARP', 28, 0],
])('a control plane without a CA judges an address at which a machine %s', (_what, ofCurl, exitCode) => {
  root.standIn('curl', `case "$*" in *--cacert*) exit 2 ;; esac; : > ${root.at('asked')}; exit ${ofCurl}`);
  root.standIn('ip', `[ ! -e ${root.at('asked')} ] || echo '${ADDRESS} lladdr 02:00:00:00:00:01 REACHABLE'`);
  expect(root.run([means({ kind: 'address-free', address: ADDRESS, interface: 'eth0' })]).exitCode).toBe(exitCode);
});
