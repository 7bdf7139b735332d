import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { seedFiles } from './seed-files.ts';

it('has both families of addresses, and a MAC address that stays text in YAML 1.1', () => {
  const ipv6 = { address: 'fd00::21', gateway: 'fd00::1' };
  const link = { device: 'eth0', address: '16.16.16.21', gateway: '16.16.16.1', ipv6 };
  const files = seedFiles({
    name: 'w-1',
    user: 'rocky',
    link,
    authorizedKey: 'a',
    privateHostKey: 'b',
    publicHostKey: 'c',
  });
  const eth0 = {
    match: { macaddress: '52:54:10:10:10:15' },
    addresses: ['16.16.16.21/24', 'fd00::21/64'],
    routes: [{ via: '16.16.16.1' }, { via: 'fd00::1' }],
  };
  expect(parse(files['network-config']!, { version: '1.1' })).toMatchObject({ ethernets: { eth0 } });
});
