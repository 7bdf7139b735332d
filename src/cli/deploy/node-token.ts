import { secondsOf } from '../../app/kubeconfigs/login-flags.ts';
import { quote } from '../../shell/quote.ts';
import type { CliContext } from '../context.ts';
import type { FileFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/login-flags.ts';
import { withFleet } from '../run/with-fleet.ts';
import { say } from '../terminal.ts';

export interface TokenFlags extends FileFlag, SudoFlags {
  readonly ttl?: string;
}

export async function token(this: CliContext, { file, ttl = '1h', ...sudo }: TokenFlags): Promise<void> {
  const seconds = secondsOf(ttl);
  const { joinValues } = await this.verbs.joinValues();
  await withFleet(this, { file, sudo, onlyLooks: true }, async ({ loaded: { cluster }, fleet }) => {
    const values = await joinValues({ cluster, fleet, signal: this.interruption.signal }, seconds);
    // One line keeps its indentation when somebody pastes it into YAML.
    const words = Object.entries(values).map(([name, value]) => `${name}=${quote(value)}`);
    this.terminal.stdout.write(`${words.join(' ')}\n`);
    say(
      this.terminal,
      `the token expires in ${ttl}. A stolen token gives the rights of any node, and these last until the next CA rotation`,
    );
    if (cluster.otherWorkers === undefined)
      say(this.terminal, 'warning: without spec.otherWorkers, new workers get no serving certificates');
  });
}
