import type { LabContext, LabSystem } from '../../app/lab/lab.ts';
import type { LabListJson } from '../../contract/lab-list.ts';
import type { Paint } from '../../render/paint.ts';
import { renderTable } from '../../render/table.ts';
import { exitWith, type CliContext } from '../context.ts';
import type { CommonFlags } from '../flags/flags.ts';
import { answer, progressOn, say } from '../terminal.ts';

export interface LabFlags extends CommonFlags {
  readonly name: string;
}

export interface LabUpFlags extends LabFlags {
  readonly controlPlanes: number;
  readonly workers: number;
  readonly subnet?: string;
  readonly os?: LabSystem;
  readonly vm?: boolean;
  readonly ipv6?: boolean;
}

/** The lab is optional if a machine is named. If there is only one lab, its name is not needed. */
export interface LabChoiceFlags extends CommonFlags {
  readonly name?: string;
}

export async function up(this: CliContext, flags: LabUpFlags): Promise<void> {
  const { upLab } = await this.verbs.lab();
  const { name, controlPlanes, workers, subnet, os: system, vm: isVm, ipv6: hasIPv6 } = flags;
  show(this, await upLab({ name, controlPlanes, workers, subnet, system, isVm, hasIPv6 }, runIn(this)));
  if (this.terminal.format === 'text')
    say(this.terminal, `next: kubewright lab cluster-file --name ${name} > cluster.yaml`);
}

export async function down(this: CliContext, { name }: LabFlags): Promise<void> {
  const { downLab } = await this.verbs.lab();
  const left = await downLab(name, runIn(this));
  // The progress lines have already reported that the lab is removed.
  if (this.terminal.format === 'json') show(this, left);
}

export async function listLabMachines(this: CliContext, { name }: LabChoiceFlags): Promise<void> {
  const { listLabs } = await this.verbs.lab();
  show(this, await listLabs(name));
}

export async function ssh(
  this: CliContext,
  { name }: { readonly name?: string },
  machine = '',
  ...argv: readonly string[]
): Promise<void> {
  const { sshToMachine } = await this.verbs.lab();
  exitWith(this, await sshToMachine({ machine, lab: name }, argv));
}

export async function clusterFile(this: CliContext, { name }: { readonly name: string }): Promise<void> {
  const { clusterFileOfLab } = await this.verbs.lab();
  this.terminal.stdout.write(await clusterFileOfLab(name));
}

export async function start(this: CliContext, { name }: LabChoiceFlags, machine: string): Promise<void> {
  const { startLabMachine } = await this.verbs.lab();
  show(this, await startLabMachine({ machine, lab: name }, runIn(this)));
}

export async function stop(this: CliContext, { name }: LabChoiceFlags, machine: string): Promise<void> {
  const { stopLabMachine } = await this.verbs.lab();
  show(this, await stopLabMachine({ machine, lab: name }, runIn(this)));
}

export async function cut(this: CliContext, { name }: LabChoiceFlags, machine: string): Promise<void> {
  const { cutLabMachine } = await this.verbs.lab();
  show(this, await cutLabMachine({ machine, lab: name }, runIn(this)));
}

export async function partition(this: CliContext, { name }: LabChoiceFlags, machine: string): Promise<void> {
  const { partitionLabMachine } = await this.verbs.lab();
  show(this, await partitionLabMachine({ machine, lab: name }, runIn(this)));
}

export async function heal(this: CliContext, { name }: LabChoiceFlags, machine: string): Promise<void> {
  const { healLabMachine } = await this.verbs.lab();
  show(this, await healLabMachine({ machine, lab: name }, runIn(this)));
}

export async function save(this: CliContext, { name }: LabFlags): Promise<void> {
  const { saveLab } = await this.verbs.lab();
  show(this, await saveLab(name, runIn(this)));
}

export async function restoreSavedLab(this: CliContext, { name }: LabFlags): Promise<void> {
  const { restoreLab } = await this.verbs.lab();
  show(this, await restoreLab(name, runIn(this)));
}

function runIn({ terminal, interruption }: CliContext): LabContext {
  return { signal: interruption.signal, onProgress: progressOn(terminal) };
}

function show({ terminal }: CliContext, machines: LabListJson): void {
  answer(terminal, machines, renderMachines);
}

function renderMachines({ machines }: LabListJson, paint: Paint): string {
  if (machines.length === 0) return 'no lab machines. To create some, run: kubewright lab up\n';
  const rows = machines.map(({ lab, name, address, state, pid }) => [
    lab,
    name,
    address,
    state,
    pid === null ? '' : String(pid),
  ]);
  return renderTable(['lab', 'name', 'address', 'state', 'pid'], rows, paint);
}
