import { once } from 'node:events';
import { hasDesktop, openBrowser } from '../../app/web-ui/open-browser.ts';
import { exitCodes } from '../../errors/codes.ts';
import { exitWith, type CliContext } from '../context.ts';
import { fileWords, type FileFlag, type SourceFlag } from '../flags/flags.ts';
import { sudoWords, type SudoFlags } from '../flags/login-flags.ts';
import { say } from '../terminal.ts';
import { openLiveCluster } from './live-cluster.ts';
import { looksAt } from './looks.ts';
import { servePage } from './page-server.ts';
import { errorLine } from './shared-looks.ts';

export interface UiFlags extends FileFlag, SourceFlag, SudoFlags {
  readonly port?: number;
  readonly open: boolean;
}

export async function ui(this: CliContext, { port = 0, open, ...flags }: UiFlags): Promise<void> {
  const { terminal, verbs } = this;
  const { signal } = this.interruption;
  await using live = await openLiveCluster(this, flags);
  const { readPageFiles, listRuns, readRun } = await verbs.page();
  await using server = await servePage({
    port,
    signal,
    files: await readPageFiles(),
    looks: looksAt(live, this, flags),
    pulse: async () => ({
      ...(await listRuns(live.name()).catch((error: unknown) => ({
        cluster: live.name(),
        runs: [],
        unread: errorLine(error, signal),
      }))),
      fileStamp: await live.fileStamp(),
      options: `${fileWords(flags.file)}${sudoWords(flags)}`,
    }),
    readRun: (id, from) => readRun(live.name(), id, from),
  });
  // Not wrapped, so that people and programs can take it as it is.
  terminal.stdout.write(`${server.url}\n`);
  say(terminal, `showing cluster ${live.name()} at this address. Keep it to yourself. Ctrl-C stops the web UI`);
  if (open && terminal.canAsk && hasDesktop(terminal.env))
    openBrowser(server.ticketUrl(), () => say(terminal, 'no browser could be started. Open the address yourself'));
  if (!signal.aborted) await once(signal, 'abort');
  exitWith(this, exitCodes.interrupted);
}
