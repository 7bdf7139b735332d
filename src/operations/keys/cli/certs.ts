import { exitWith, type CliContext } from '../../../cli/context.ts';
import { fileWords, type CommonFlags, type FileFlag } from '../../../cli/flags/flags.ts';
import type { SudoFlags } from '../../../cli/flags/login-flags.ts';
import { withFleet } from '../../../cli/run/with-fleet.ts';
import { answer, progressOn } from '../../../cli/terminal.ts';
import { exitCodes } from '../../../errors/codes.ts';
import { renderCertificates } from './render-certificates.ts';

export interface CertsFlags extends CommonFlags, FileFlag, SudoFlags {}

export async function certs(this: CliContext, { file, ...sudo }: CertsFlags): Promise<void> {
  await withFleet(this, { file, sudo, onlyLooks: true }, async ({ loaded, fleet }) => {
    const { listCertificates } = await this.verbs.certs();
    const list = await listCertificates({
      cluster: loaded.cluster,
      fleet,
      signal: this.interruption.signal,
      onProgress: progressOn(this.terminal),
    });
    answer(this.terminal, list, (json, paint) => renderCertificates(json, paint, fileWords(file)));
    if (list.unknown.length > 0) exitWith(this, exitCodes.unreachable);
    else if (list.damaged !== undefined) exitWith(this, exitCodes.findings);
  });
}
