import { expect, it } from 'vitest';
import { runOnBench } from '../testing/cli-bench.ts';
import { plannedWorld } from '../testing/planned-cluster.ts';

it('writes the file between the consent and the first change', async () => {
  const { verbs, calls } = plannedWorld();
  const { exitCode, stdout } = await runOnBench(
    ['node', 'add', 'w-4=10.0.0.24', '--label', 'disk=fast', '--yes', '-f', 'prod.yaml'],
    { verbs },
  );
  expect({ exitCode, calls }).toEqual({
    exitCode: 0,
    calls: ['read prod.yaml', 'open', 'plan', 'save prod.yaml', 'apply', 'verify', 'close'],
  });
  expect(stdout).toContain(
    '+{"edit":"add","node":{"name":"w-4","address":"10.0.0.24","role":"worker","labels":{"disk":"fast"}}}',
  );
});

it('leaves the role to the pool', async () => {
  const { verbs } = plannedWorld();
  const { stdout } = await runOnBench(['node', 'add', 'w-4=10.0.0.24', '--pool', 'storage', '--yes'], { verbs });
  expect(stdout).toContain('"address":"10.0.0.24","pool":"storage"}');
});

it('leaves the file as it is when nobody agrees', async () => {
  const { verbs, calls } = plannedWorld();
  const { exitCode, stdout } = await runOnBench(['node', 'remove', 'w-1'], { verbs, isTerminal: true });
  expect({ exitCode, calls }).toEqual({ exitCode: 130, calls: ['read default', 'open', 'plan', 'close'] });
  expect(stdout).toContain('nothing was changed');
});

it('shows the edit with --dry-run, and writes nothing', async () => {
  const { verbs, calls } = plannedWorld();
  const { exitCode, stdout } = await runOnBench(['node', 'remove', 'w-1', '--dry-run', '--yes'], { verbs });
  expect({ exitCode, calls }).toEqual({ exitCode: 0, calls: ['read default', 'open', 'plan', 'close'] });
  expect(stdout).toContain('"edit":"remove"');
});

it('does not point to apply while the edit is not in the file', async () => {
  const { exitCode, stderr } = await runOnBench(['node', 'remove', 'w-1'], plannedWorld());
  expect(exitCode).toBe(2);
  expect(stderr).toContain('next: run it again with --yes');
});

it('names the form of a node to add', async () => {
  const { exitCode, stderr } = await runOnBench(['node', 'add', 'w-4']);
  expect(exitCode).toBe(2);
  expect(stderr).toContain('NAME=ADDRESS');
});

it('puts a new machine in the place of a node, with the settings that the file has for it', async () => {
  const { verbs } = plannedWorld();
  const { exitCode, stdout } = await runOnBench(
    ['node', 'replace', 'w-3', '--with', 'w-9=10.0.0.39', '--dead', '--yes'],
    { verbs },
  );
  expect(exitCode).toBe(0);
  expect(stdout).toContain('{"edit":"set","name":"w-3","field":"address","value":"10.0.0.39","isOtherMachine":true}');
  expect(stdout).toContain('{"edit":"set","name":"w-3","field":"name","value":"w-9"}');
});

it('says that --dead has no effect if the name stays', async () => {
  const { exitCode, stderr } = await runOnBench(
    ['node', 'replace', 'w-3', '--with', 'w-3=10.0.0.39', '--dead', '--yes'],
    plannedWorld(),
  );
  expect(exitCode).toBe(0);
  expect(stderr).toContain('--dead has no effect if the name stays');
});

it('moves several nodes at once', async () => {
  const { verbs } = plannedWorld();
  const { stdout } = await runOnBench(['node', 'move', 'cp-1=10.0.1.11', 'cp-2=10.0.1.12', '--yes'], { verbs });
  expect(stdout).toContain('"name":"cp-1","field":"address","value":"10.0.1.11"');
  expect(stdout).toContain('"name":"cp-2","field":"address","value":"10.0.1.12"');
});
