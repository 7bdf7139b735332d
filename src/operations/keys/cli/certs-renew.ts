import type { CliContext } from '../../../cli/context.ts';
import type { CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { fileWords } from '../../../cli/flags/flags.ts';
import { sudoWords } from '../../../cli/flags/login-flags.ts';
import { carryOutCommand } from '../../../cli/run/carry-out-command.ts';
import type { PlannedRenewal } from '../run/plan-certs-renewal.ts';

export async function renewCertificates(this: CliContext, flags: CarryOutFlags): Promise<void> {
  await carryOutCommand<PlannedRenewal>(this, flags, {
    command: 'certs renew',
    goal: 'the certificates are renewed',
    next: (planned) => copyLines(planned, `${fileWords(flags.file)}${sudoWords(flags)}`),
    plan: async (loaded, context) => (await this.verbs.renewCerts()).planCertsRenewal(loaded, context),
  });
}

/** Names the kubeconfigs of people, because each has a certificate of its own. */
function copyLines({ copies }: PlannedRenewal, option: string): readonly string[] {
  return [
    ...(copies.length === 0 ? [] : ['these copies of admin.conf still have their old certificate:']),
    ...copies.map(({ node, path, notAfter }) => `  ${node} ${path}, expires ${notAfter.slice(0, '2026-01-31'.length)}`),
    `next: if your own kubeconfig expires soon, get a new one with kubewright kubeconfig${option} --merge`,
  ];
}
