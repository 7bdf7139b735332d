import { aboutKey } from '../../planners/machine/settings/node-settings.ts';
import type { Finding } from '../../rules/finding.ts';
import { KUBESPRAYS_RESOLVED } from '../../shell/resolver-shell.ts';
import { isFields } from '../../util/fields.ts';
import { BASE_SPEC, KUBELET_DROP_INS } from '../facts/survey.ts';

/**
 * Keys that the cluster does not show, and whose effect `--undo` could not take back.
 * They stay in the file, and the adoption works without them. Settings of nodes say so themselves.
 */
const LATER = /^spec\.(podSecurity|monitoring|network\.policy|addons\.(gateway|charts|manifests))$/;

/** The adoption reads these from the nodes, and its settings of the kubelet and of containerd rely on them. */
const isReadFromNodes = (path: string): boolean =>
  path === KUBESPRAYS_RESOLVED || path === BASE_SPEC || KUBELET_DROP_INS.some((each) => path.startsWith(`${each}/`));

function isLater(key: string): boolean {
  // Each entry of `os.files` counts by itself.
  const [ofFiles, path] = /\.os\.files(?:\.(.+))?$/.exec(key) ?? [];
  if (ofFiles !== undefined && (path === undefined || isReadFromNodes(path))) return false;
  return LATER.test(key) || aboutKey(key)?.adoption === 'later';
}

/** The content of a cluster file without the keys that wait for the first `apply`, and those keys. */
export function splitLater(content: unknown): { readonly now: unknown; readonly later: readonly string[] } {
  const later = new Set<string>();
  const without = (value: unknown, above: string): unknown => {
    if (Array.isArray(value)) return above === 'spec.nodes.' ? value.map((node) => without(node, above)) : value;
    // A path has dots, so the keys of a file that stays would look like other paths.
    if (!isFields(value) || above.includes('.os.files./')) return value;
    const entries = Object.entries(value).filter(([key, inner]) => {
      // `adopt` may have removed all entries.
      const isEmpty = /^(charts|manifests)$/.test(key) && isFields(inner) && Object.keys(inner).length === 0;
      if (isLater(`${above}${key}`) && !isEmpty) later.add(`${above}${key}`);
      return !isLater(`${above}${key}`);
    });
    return Object.fromEntries(entries.map(([key, inner]) => [key, without(inner, `${above}${key}.`)]));
  };
  return { now: without(content, ''), later: [...later].toSorted() };
}

export const LATER_CODE = 'adopt-later';

export function laterFindings(keys: readonly string[]): readonly Finding[] {
  if (keys.length === 0) return [];
  return [
    {
      code: LATER_CODE,
      severity: 'notice',
      title: 'these keys stay in the file, and adopt does not apply them',
      evidence: keys,
      why: 'an adoption changes only the layout, so that it can be undone',
      fix: 'run kubewright apply after adopt --finish',
    },
  ];
}
