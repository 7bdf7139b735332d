import { expect, it } from 'vitest';
import type { StatusNodeJson } from '../contract/status.ts';
import { serversOutOfService } from './servers-out-of-service.ts';

const node = (name: string, running: boolean) =>
  ({ name, components: [{ name: 'kube-apiserver', running }] }) as unknown as StatusNodeJson;
const NODES = [node('cp-1', true), node('cp-2', true), node('cp-3', false)];

it.each([
  ['nobody if all that run serve', ['cp-1', 'cp-2'], []],
  ['a server that runs but does not serve', ['cp-1'], ['cp-2']],
  ['nobody while an address serves that may be its own', ['cp-1', '192.0.2.12'], []],
])('names %s', (_, serving, expected) => expect(serversOutOfService(serving, NODES)).toEqual(expected));
