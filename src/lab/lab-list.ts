import { checkLabName } from './lab-names.ts';
import { readLabStates, requireLabState, type LabState } from './lab-state.ts';
import { observeMachine, type LabMachine } from './lab-machine.ts';

/** Current machines of one lab, or of all labs of this user. */
export async function labList(name?: string): Promise<readonly LabMachine[]> {
  if (name !== undefined) checkLabName(name);
  const labs = name === undefined ? await readLabStates() : [await requireLabState(name)];
  return (await Promise.all(labs.map(machinesOf))).flat();
}

async function machinesOf(lab: LabState): Promise<readonly LabMachine[]> {
  return Promise.all(lab.machines.map((machine) => observeMachine(lab.name, machine)));
}
