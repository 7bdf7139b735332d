import { minors } from '../../src/catalogue/catalogue.ts';
import { problemCodes } from '../../src/spec/problem-codes.ts';
import { clusterFileSchema } from '../../src/spec/schema.ts';
import { clusterFileKeys } from './cluster-file-keys.ts';
import { settingScopes } from './cluster-file-scopes.ts';
import { markdownTable } from './markdown-table.ts';

const INTRODUCTION = `A cluster file is one YAML document. kubewright checks all of it before it opens a connection. \
An unknown key is an error. kubewright reports all problems at once. \
Each one has its line and column, the reason, and what to write instead.

- kubewright does not replace variables in the file.
- The file contains no secrets. Name the place of a secret with \`{ fromFile: PATH }\` or \`{ fromEnv: NAME }\`. \
kubewright reads it on your workstation.
- Paths of files are absolute, start with \`~/\`, or are relative to the cluster file.

[\`examples/minimal.yaml\`](../examples/minimal.yaml) has only what one node needs. \
[\`examples/three-control-planes.yaml\`](../examples/three-control-planes.yaml) shows most keys. \
There are also a [home lab](../examples/home-lab.yaml), \
a [company cluster](../examples/company.yaml) and an [offline cluster](../examples/offline.yaml).`;

/** `docs/cluster-file.md`: every key, the scope of flags and fields, and every problem that a file can have. */
export function clusterFilePage(): string {
  return `${[
    '# The cluster file',
    'Generated from `src/spec/schema.ts`, ' +
      '`src/spec/problem-codes.ts` and the flag tables of `src/model` by `make generate`: do not edit.',
    INTRODUCTION,
    `## Keys\n\n${keys()}\n\nThis version supports every patch release of Kubernetes ${namesOf(false)}. ` +
      '`kubewright versions` lists them. New files have the newest one of a minor version whose final release is tested. ' +
      `[Adopted clusters](older-releases.md) may also have ${namesOf(true)}.`,
    settingScopes(),
    '## Problems\n\nAn error ends the command with exit code 3. ' +
      `After a warning or a notice, the command continues.\n\n${problems()}`,
  ].join('\n\n')}\n`;
}

function keys(): string {
  const rows = clusterFileKeys(clusterFileSchema).map((key) => [
    `\`${key.path}\``,
    key.takes,
    key.isRequired ? 'required' : (key.default ?? ''),
    key.description,
  ]);
  return markdownTable(['key', 'takes', 'default', 'meaning'], rows);
}

function problems(): string {
  const rows = Object.entries(problemCodes).map(([code, { severity, meaning, why, fix }]) => [
    `\`${code}\``,
    severity,
    meaning,
    why,
    fix,
  ]);
  return markdownTable(['code', 'severity', 'what', 'why', 'what to write'], rows);
}

function namesOf(areOlder: boolean): string {
  return minors
    .flatMap(({ minor, isOnlyForAdoption = false }) => (isOnlyForAdoption === areOlder ? [minor] : []))
    .join(', ');
}
