import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { runProgram } from '../process/run-program.ts';

const root = join(import.meta.dirname, '../..');
const directory = mkdtempSync(join(tmpdir(), 'kw-environment-'));
afterAll(() => rmSync(directory, { recursive: true }));

it.each(['status', 'plan'])(
  '%s gives ssh the environment of the user without the secrets that the cluster file names',
  async (command) => {
    const [file, trace, ssh] = ['cluster.yaml', `${command}.txt`, 'ssh'].map((name) => join(directory, name)) as [
      string,
      string,
      string,
    ];
    const registries =
      'registries:\n    registry.example.com:\n' +
      '      credentials: { username: ops, password: { fromEnv: REGISTRY_PASSWORD } }\n';
    writeFileSync(
      file,
      readFileSync(join(root, 'examples/minimal.yaml'), 'utf8').replace(/^spec:\n/m, `spec:\n  ${registries}`),
    );
    writeFileSync(ssh, `#!/bin/sh\nenv >> ${trace}\nexit 255\n`);
    chmodSync(ssh, 0o755);
    const env = {
      PATH: `${directory}:${process.env['PATH'] ?? ''}`,
      REGISTRY_PASSWORD: 'hunter2',
      SSH_AUTH_SOCK: '/run/agent',
      MY_PROXY: 'for a ProxyCommand',
    };
    const { stderr } = await runProgram(join(root, 'bin/kubewright'), [command, '-f', file], { env, expect: 'any' });
    expect(stderr).not.toContain('cluster-file-invalid');
    const given = readFileSync(trace, 'utf8');
    expect(given).toContain('SSH_AUTH_SOCK=/run/agent\n');
    expect(given).toContain('MY_PROXY=for a ProxyCommand\n');
    expect(given).not.toContain('hunter2');
  },
);
