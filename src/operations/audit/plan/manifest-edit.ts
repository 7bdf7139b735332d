import type { Reported } from '../../../model/reported.ts';
import { withoutPaths } from '../../../planners/documents/yaml-edit.ts';
import { lenientDocument } from '../../../facts/read-yaml.ts';

/** A new value for a flag of a static pod. */
export interface FlagEdit {
  /** Without dashes. */
  readonly flag: string;
  readonly from: string;
  /** It becomes a line of a manifest that the kubelet starts as root. */
  readonly to: Reported<'address'> | Reported<'servers'>;
}

/**
 * Changes the values of flags in a static pod's manifest. Each flag is on its own line, as kubeadm writes it, and
 * nothing else changes. Undefined if a flag is there twice, or not with the value that was observed.
 */
export function withFlags(manifest: string, edits: readonly FlagEdit[]): string | undefined {
  const lines = manifest.split('\n');
  for (const { flag, from, to } of edits) {
    const found = lines.flatMap((line, index) => (wordOf(line) === `--${flag}=${from}` ? [index] : []));
    const [index, ...others] = found;
    if (index === undefined || others.length > 0) return undefined;
    lines[index] = (lines[index] ?? '').replace(`--${flag}=${from}`, () => `--${flag}=${to}`);
  }
  return lines.join('\n');
}

/** The only word on a line of a list: `- --name=value`, quoted or not. */
function wordOf(line: string): string | undefined {
  return /^\s*- (["']?)(--[^"']*)\1\s*$/.exec(line)?.[2];
}

interface Pod {
  readonly spec?: { readonly containers?: readonly { readonly env?: readonly { readonly name?: string }[] }[] };
}

/**
 * Removes these variables from the containers of a static pod's manifest.
 * Undefined if the manifest cannot be read or has none of them.
 */
export function withoutVariables(manifest: string, variables: readonly string[]): string | undefined {
  const pod = lenientDocument(manifest)?.toJS() as Pod | undefined;
  const paths = (pod?.spec?.containers ?? []).flatMap(({ env = [] }, container) =>
    env.flatMap(({ name }, index) =>
      name !== undefined && variables.includes(name) ? [`spec.containers.${container}.env.${index}`] : [],
    ),
  );
  return paths.length === 0 ? undefined : withoutPaths(manifest, paths);
}
