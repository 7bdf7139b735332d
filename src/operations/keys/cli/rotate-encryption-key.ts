import type { CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { carryOutCommand } from '../../../cli/run/carry-out-command.ts';
import type { CliContext } from '../../../cli/context.ts';

export async function rotateEncryptionKey(this: CliContext, flags: CarryOutFlags): Promise<void> {
  await carryOutCommand(this, flags, {
    command: 'rotate encryption-key',
    goal: 'all Secrets are encrypted with the new key',
    next: ['the old key is removed from the cluster. Older backups of etcd need a copy of it'],
    plan: async (loaded, context) => (await this.verbs.rotate()).planEncryptionKeyRotation(loaded, context),
  });
}
