import { describe, expect, it } from 'vitest';
import type { Purpose } from '../../../app/consents/consents.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { plannedWorld } from '../../../cli/testing/planned-cluster.ts';
import type { OpenedBackup } from '../run/restore/open-backup.ts';

const readUploaded = () => ({ why: 'it is not in the backup' });
const WORDS = ['my demo.age', '--identity', 'k'];

/** Runs the command with a fake backup of the cluster demo. */
const run = (...words: readonly string[]) => restore(...WORDS, ...words);

async function restore(...words: readonly string[]) {
  const world = plannedWorld();
  const { calls } = world;
  const unpacked: string[] = [];
  const backup = {
    manifest: { cluster: 'demo' },
    [Symbol.asyncDispose]: async () => void calls.push('remove the snapshot'),
  } as unknown as OpenedBackup;
  const fakes = async () => ({
    uploadedFiles: () => ({
      read: readUploaded,
      unpack: async ({ purpose }: { readonly purpose: Purpose }) => void unpacked.push(purpose.kind),
    }),
    isSnapshotName: (name: string) => name.startsWith('cp-'),
    openSnapshot: async ({ name }: { readonly name: string }) => {
      calls.push(`read ${name}`);
      return backup;
    },
    openBackup: async ({ path, identity }: { readonly path: string; readonly identity: string }) => {
      calls.push(`check ${path} with ${identity}`);
      return backup;
    },
    planRestore: async (
      _loaded: unknown,
      _backup: unknown,
      { purpose, mayReplace }: { readonly purpose: Purpose; readonly mayReplace: boolean },
    ) => {
      calls.push(
        `plan with ${JSON.stringify(purpose.kind === 'run' ? purpose.consents.allowed : undefined)}` +
          (mayReplace ? ' and replace' : ''),
      );
      return (await world.verbs.plan!()).planCluster!({} as never, {} as never);
    },
  });
  const files = await world.verbs.clusterFile!();
  const readers: unknown[] = [];
  const readClusterFile: typeof files.readClusterFile = (path, signal, options) => {
    readers.push(options?.readFile);
    return files.readClusterFile!(path, signal, options);
  };
  const fleets = await world.verbs.openFleet!();
  const accepting: unknown[] = [];
  const openFleet: typeof fleets.openFleet = (cluster, access) => {
    accepting.push(access.accepting);
    return fleets.openFleet!(cluster, access);
  };
  const verbs = {
    ...world.verbs,
    openFleet: async () => ({ openFleet }),
    restore: fakes,
    clusterFile: async () => ({ ...files, readClusterFile }),
  };
  return { ...(await runOnBench(['restore', ...words], { verbs })), calls, unpacked, readers, accepting };
}

describe('restore', () => {
  it('checks the backup before it connects, and removes the snapshot at the end', async () => {
    const { calls, exitCode } = await run(
      '--yes',
      '--allow',
      'restore=demo',
      '--allow',
      'swap-on=w-1',
      '-f',
      'new.yaml',
    );
    expect(exitCode).toBe(0);
    expect(calls).toEqual([
      ...[
        'check my demo.age with k',
        'read new.yaml',
        'open',
        'plan with [{"code":"swap-on","node":"w-1"}]',
        'plan',
        'apply',
        'verify',
        'close',
      ],
      'remove the snapshot',
    ]);
  });

  it('accepts the new host key of a reinstalled machine, also in the command that it proposes', async () => {
    const flags = ['--accept-host-keys', '--allow', 'reinstalled=cp-1', '--yes'];
    expect((await run(...flags)).stderr).toContain(flags.join(' '));
    expect((await run(...flags, '--allow', 'restore=demo')).accepting).toEqual([{ reinstalled: new Set(['cp-1']) }]);
  });

  it('needs the name of the cluster besides --yes, and says how to write it', async () => {
    const { calls, exitCode, stderr } = await run('--yes', '--allow', 'restore=prod');
    expect(exitCode).toBe(2);
    expect(stderr).toContain("kubewright restore 'my demo.age' --identity k --yes --allow restore=demo");
    expect(calls).toEqual(['check my demo.age with k', 'remove the snapshot']);
  });

  it('with --dry-run shows the summary and changes nothing, and its JSON has the whole plan', async () => {
    const { calls, exitCode, stdout } = await run('--dry-run');
    expect(exitCode).toBe(0);
    expect(stdout).not.toContain('1. prepare the machine');
    expect((await run('--yes', '--allow', 'restore=demo')).stdout).toContain(stdout);
    expect(stdout).toMatch(/\d steps/);
    expect((await run('--dry-run', '-o', 'json')).stdout).toContain('create the cluster');
    expect(calls).not.toContain('apply');
  });

  it('reads the cluster file with files of an upload, and tells them whether the plan will run', async () => {
    expect(await run('--dry-run')).toMatchObject({ readers: [readUploaded], unpacked: ['preview'] });
    expect(await run('--yes', '--allow', 'restore=demo')).toMatchObject({ readers: [readUploaded], unpacked: ['run'] });
  });

  it('replaces a cluster only if its name is given', async () => {
    expect((await run('--yes', '--allow', 'restore=demo', '--allow', 'replace=demo')).calls).toContain(
      'plan with [] and replace',
    );
    expect((await run('--yes', '--allow', 'restore=demo', '--allow', 'replace=prod')).calls).toContain('plan with []');
  });

  it('reads a snapshot from its node, and needs a key for everything else', async () => {
    expect((await restore('cp-3:before', '--yes', '--allow', 'restore=demo')).calls.slice(0, 4)).toEqual([
      'read default',
      'open',
      'read cp-3:before',
      'close',
    ]);
    const { exitCode, stderr, calls } = await restore('my demo.age');
    expect({ exitCode, calls }).toEqual({ exitCode: 2, calls: [] });
    expect(stderr).toContain('add --identity KEYFILE');
  });
});
