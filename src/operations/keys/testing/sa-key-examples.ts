import { slotId, type Slot } from '../../../plan/plan.ts';
import type { Action } from '../../../actions/action.ts';

const slot = (name: string, secret: boolean): Slot<'text'> => ({
  slot: slotId(`sa-key/${name}`),
  type: 'text',
  secret,
  shown: name,
});
const next = { key: slot('new.key', true), publicKey: slot('new.pub', false) };
const accepted = [{ text: 't1' }, next.publicKey];
const health = { server: 'https://10.0.0.12:6443', path: '/readyz' };

/** Actions as a plan for a new service account key would have them. */
export const saKeyExamples: readonly Action[] = [
  { kind: 'new-sa-key' },
  { kind: 'sa-keys', node: 'cp-2', state: 'both', accepted, next, health },
  { kind: 'sa-keys', node: 'cp-2', state: 'signing', accepted, next, health },
  { kind: 'sa-keys', node: 'cp-2', state: 'new', accepted, next, health },
  { kind: 'controllers-restarted', node: 'cp-2', health },
  { kind: 'sa-keys-proven', state: 'both', apiServers: [] },
  { kind: 'sa-keys-proven', state: 'signing', apiServers: [] },
  { kind: 'sa-keys-proven', state: 'new', apiServers: [] },
  { kind: 'secret-tokens', oldKeys: [] },
  { kind: 'pod-tokens', node: 'w-1', oldKeys: [] },
  { kind: 'tokens-read' },
  { kind: 'sa-key-rotation-ended', node: 'cp-2' },
];
