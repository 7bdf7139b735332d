import type { CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { carryOutCommand } from '../../../cli/run/carry-out-command.ts';
import type { CliContext } from '../../../cli/context.ts';

export async function defragEtcd(this: CliContext, flags: CarryOutFlags): Promise<void> {
  await carryOutCommand(this, flags, {
    command: 'etcd defrag',
    // A full etcd could not record the end of an adoption.
    runsDuringAdoption: true,
    goal: 'no etcd member has a database worth defragmenting, and etcd accepts changes',
    next: ['kubewright status shows the size of each database'],
    plan: async (loaded, context) => (await this.verbs.defragment()).planEtcdDefragmentation(loaded, context),
  });
}
