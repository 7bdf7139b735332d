import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const IGNORED: Readonly<Record<string, string>> = {
  SC1007: '`name= other=1` sets an empty variable',
  SC1090: '`shellFile` puts other shell in the place of `. "$NAME"`',
  SC2034: 'variables that seem unused are read by the functions of the prelude',
  SC2043: 'a compiled list may have one word',
  SC2120: 'only some values of an action pass arguments to its functions',
  SC2174: 'the mode of `mkdir -p -m` is meant for the last folder',
  SC2194: 'a compiled list is a constant',
  SC2261: '`true > a > b` empties both files',
  SC3013: 'dash and bash both have `-nt`',
  SC3045: 'dash and bash both have `ulimit -H`',
};

const HARMLESS = [
  // Commands that want the output of another command as several words.
  /SC2046: .* In: .*(set --|crictl stop|kill -TERM|systemctl show|\$last;').* \$\(/,
  // The colon is part of a pattern.
  /SC3057: .* In: +config=\$\{flags%%'$/,
  // The runner never calls this function of the prelude.
  /runnerProgram.*: SC2154: .* In: kw_begin\(\)/,
];

interface Comment {
  readonly file: string;
  readonly line: number;
  readonly code: number;
  readonly message: string;
}

/** Warnings and errors, each with its line. One process reads all scripts. */
export function findingsIn(scripts: Readonly<Record<string, string>>): readonly string[] {
  const cwd = mkdtempSync(join(tmpdir(), 'kubewright-shellcheck-'));
  try {
    for (const [name, script] of Object.entries(scripts)) writeFileSync(join(cwd, name), script);
    const flags = [
      '--norc',
      '--shell=sh',
      '--severity=warning',
      '--format=json',
      `--exclude=${Object.keys(IGNORED).join(',')}`,
    ];
    const { error, stdout, stderr } = spawnSync('shellcheck', [...flags, ...Object.keys(scripts)], {
      cwd,
      encoding: 'utf8',
    });
    if (error !== undefined) throw new Error('shellcheck did not run. Install its package', { cause: error });
    if (stderr !== '') throw new Error(stderr);
    return (JSON.parse(stdout) as readonly Comment[])
      .map(
        ({ file, line, code, message }) => `${file}: SC${code}: ${message} In: ${scripts[file]?.split('\n')[line - 1]}`,
      )
      .filter((finding) => !HARMLESS.some((pattern) => pattern.test(finding)));
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
