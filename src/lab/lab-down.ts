import { existsSync } from 'node:fs';
import pLimit from 'p-limit';
import { runProgram } from '../process/run-program.ts';
import { topCgroups } from './cgroups.ts';
import { withLabLock, type LabRun } from './lab-lock.ts';
import { checkLabName, machineOfCgroup } from './lab-names.ts';
import { labPaths } from './lab-paths.ts';
import { requireLabHost } from './lab-requirements.ts';
import { readLabState, readLabStates, type LabState } from './lab-state.ts';
import { cutMachine } from './machine-cut.ts';
import { unmountUnder } from './mounts.ts';
import { removeNspawnDirectories } from './nspawn-remains.ts';
import { leaveHost } from './lab-host.ts';

const MACHINES_AT_ONCE = 8;

/**
 * Removes everything of a lab: processes, cgroups, mounts, bridge and links, files.
 * It finds leftovers of a killed run by name, even without the lab's state. Does nothing if there is nothing to remove.
 */
export async function labDown(name: string, run: LabRun): Promise<void> {
  checkLabName(name);
  await requireLabHost();
  await withLabLock(name, run, async () => {
    const limit = pLimit(MACHINES_AT_ONCE);
    const machines = await machinesLeft(name);
    const wasThere = machines.length > 0 || existsSync(labPaths(name).directory);
    await Promise.all(machines.map((machine) => limit(() => cutMachine({ lab: name, name: machine }, run.signal))));
    const state = await knownState(name);
    if (state) await removeNspawnDirectories(state.index);
    await removeFiles(labPaths(name).directory);
    await leaveHost(name, run);
    run.onProgress?.({ message: wasThere ? `removed lab ${name}` : await noSuchLab(name) });
  });
}

async function noSuchLab(name: string): Promise<string> {
  const others = (await readLabStates()).map((lab) => lab.name);
  return `there is no lab ${name}: nothing to remove${others.length === 0 ? '' : ` (labs here: ${others.join(', ')})`}`;
}

async function machinesLeft(lab: string): Promise<readonly string[]> {
  const known = (await knownState(lab))?.machines.map((machine) => machine.name) ?? [];
  const running = (await topCgroups()).flatMap((cgroup) => machineOfCgroup(lab, cgroup) ?? []);
  return [...new Set([...known, ...running])];
}

/** A lab with an unreadable state can still be removed. */
async function knownState(lab: string): Promise<LabState | undefined> {
  return readLabState(lab).catch(() => undefined);
}

/**
 * Unmounts everything in the directory before it removes files, because a machine's root is the shared root filesystem.
 */
async function removeFiles(directory: string): Promise<void> {
  await unmountUnder(directory);
  await runProgram('rm', ['-rf', '--one-file-system', directory]);
}
