import { symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { inRoot } from '../../actions/testing/package-root.ts';
import { FakeRoot } from '../../actions/testing/run-compiled.ts';
import { PLAIN_RESOLVER, POD_RESOLVER, RESOLVED_RESOLVER } from './resolver.ts';

let root: FakeRoot;
beforeEach(() => void (root = new FakeRoot()));
afterEach(() => root.remove());

it.each([
  ['the stub', 'nameserver 127.0.0.53\n', 'nameserver|10.0.0.1\nactive\n'],
  ['no server', '', 'nameserver|10.0.0.1\nactive\n'],
  ['a link', undefined, 'nameserver|10.0.0.1\nactive\n'],
  ['its own server', 'nameserver 10.0.0.2\nsearch tame wild.\n', 'nameserver|10.0.0.2\nwildcard|wild.\nbypassed\n'],
])('reads a machine with systemd-resolved and %s in resolv.conf', (_what, own, answer) => {
  writeFileSync(root.at('theirs'), 'nameserver 10.0.0.1\nsearch .\n');
  if (own === undefined) symlinkSync('theirs', root.at('own'));
  else writeFileSync(root.at('own'), own);
  root.standIn('systemctl');
  root.standIn('getent', 'case $4 in *-*.wild.) ;; *) exit 2 ;; esac');
  const shell = POD_RESOLVER.replaceAll(PLAIN_RESOLVER, 'own').replaceAll(RESOLVED_RESOLVER, 'theirs');
  expect(inRoot(root, `${shell}; echo $resolved`)).toBe(answer);
});
