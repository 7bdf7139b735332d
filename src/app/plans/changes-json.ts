import type { ChangeJson, SettingJson } from '../../contract/plan.ts';
import { shownValue } from '../../facts/machine/credentials.ts';
import type { Change } from '../../planners/changes/change.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import type { ChangedKey } from '../../planners/changes/changed-key.ts';
import { keyEffect } from '../../planners/settings/changed-keys.ts';

type Json = Extract<ChangeJson, { change: 'setting' }>['to'];

/** The changes in the form that commands print: without nodes that stay, and without credentials. */
export function changesJson(changes: readonly Change[]): readonly ChangeJson[] {
  return [...new Map(changes.flatMap(changeJson).map((change) => [canonicalJson(change), change])).values()];
}

/** The changed keys, without credentials. */
export function settingsJson(keys: readonly ChangedKey[]): readonly SettingJson[] {
  return keys.map((change) => {
    const { key, from, to } = change;
    const effect = keyEffect(change);
    const path = key.replace(/\]$/, '');
    return { ...change, from: shown(from, path), to: shown(to, path), ...(effect !== undefined && { effect }) };
  });
}

function changeJson(change: Change): readonly ChangeJson[] {
  switch (change.change) {
    case 'stays':
      return [];
    case 'joins':
    case 'leaves':
      return [{ change: change.change, node: change.node, role: change.role }];
    case 'rejoins':
      return [{ change: 'rejoins', node: change.node, role: change.role, to: change.to, why: change.what }];
    case 'node-setting':
      // Its text quotes values, which may be credentials. The steps show the difference.
      return [{ change: 'node-setting', node: change.node, component: change.component }];
    case 'strange':
      return [{ change: 'strange', node: change.node, why: change.why }];
    case 'version':
      return [{ change: 'version', from: change.from, to: change.to }];
    case 'setting':
      return [
        {
          change: 'setting',
          field: change.field,
          from: shown(change.found, change.field),
          to: shown(change.wanted, change.field),
        },
      ];
  }
}

function shown(value: unknown, path: string): Json {
  if (typeof value === 'string') return shownText(value, path);
  if (typeof value === 'number' || typeof value === 'boolean') return value;
  if (Array.isArray(value)) return value.map((item) => shown(item, path));
  if (typeof value !== 'object' || value === null) return null;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, shown(item, `${path}.${key}`)]));
}

/**
 * Flags have the form `name=value`, and the name tells whether the value is a credential. Any HTTP header may be one.
 */
function shownText(text: string, path: string): string {
  if (path.includes('.staticPodURLHeader')) return '(not shown)';
  const [, flag, value] = path.endsWith('.extraArgs') ? (/^([^=]+)=(.*)$/s.exec(text) ?? []) : [];
  return flag === undefined || value === undefined
    ? shownValue({ path, value: text })
    : `${flag}=${shownValue({ path: flag, value })}`;
}
