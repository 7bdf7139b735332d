import { createHash } from 'node:crypto';
import type { ActionByKind, ActionKind } from '../actions/action.ts';
import { PLAIN_TEXT, encryptionConfig, encryptionKeysIn } from '../model/encryption-config.ts';
import { keysInUse } from './secrets-in-use.ts';
import { ScriptFailed, textOf, type Effect, type Work } from './work.ts';

/** The configuration that the action writes. It has keys from the machine and the given key. */
export function keysTextOf({ path, keys, given }: ActionByKind['encryption-keys'], work: Work): string {
  const own = [...(encryptionKeysIn(work.machine.text(path)) ?? []), { name: PLAIN_TEXT, secret: '' }];
  const all = given === undefined ? own : [{ name: given.name, secret: textOf([given.slot], work) }, ...own];
  return encryptionConfig(
    keys.map((name) => {
      const key = all.find((other) => other.name === name);
      if (key === undefined) throw new ScriptFailed(`${path} lacks a key`);
      return key;
    }),
  );
}

/** Effects of the actions that replace the key for Secrets. */
export const keyEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'encryption-keys': (action, work) => work.machine.write(action.path, keysTextOf(action, work)),
  'encryption-secret': ({ key, slot, from }, { world, machine, provide }) => {
    if (from === undefined)
      return provide(slot, createHash('sha256').update(`${key} ${world.nextId()}`).digest('base64'));
    const found = encryptionKeysIn(machine.text(from))?.find(({ name }) => name === key);
    if (found === undefined) throw new ScriptFailed(`${from} lacks ${key}`);
    provide(slot, found.secret);
  },
  'secrets-encrypted': async ({ key }, work) => {
    for (;;) {
      const { cluster } = work.world;
      const [use] = keysInUse(work.machine);
      const other = Object.entries(cluster?.secrets ?? {}).find(([, by]) => !by.startsWith(`${key} `));
      if (other === undefined) return;
      if (cluster === undefined || use?.startsWith(`${key} `) !== true)
        throw new ScriptFailed(`Secrets that could not be written again: ${other[0]}`);
      cluster.secrets = { ...cluster.secrets, [other[0]]: use };
      await work.pause();
    }
  },
};
