import { expect, it } from 'vitest';
import { isMachineAddress } from './machine-address.ts';

it.each(['10.88.0.11', '192.168.1.4', '203.0.113.7', '8.8.8.8', '100.64.0.1', 'fd00::1', '2a00:1450::1'])(
  '%s may be a machine',
  (text) => expect(isMachineAddress(text)).toBe(true),
);

it.each([
  ...['', 'localhost', 'example.com', '-oProxyCommand=x', '10.0.0.1 -l root', '10.0.0.1\n10.0.0.2', '0x7f.1', '127.1'],
  ...['127.0.0.1', '0.0.0.0', '169.254.169.254', '224.0.0.1', '255.255.255.255'],
  ...['::', '::1', 'fe80::1', 'fe80::1%eth0', 'ff02::1', '::ffff:127.0.0.1', '64:ff9b::7f00:1'],
])('%j is never dialled', (text) => expect(isMachineAddress(text)).toBe(false));
