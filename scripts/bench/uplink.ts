import { readFileSync } from 'node:fs';
import { networkName } from '../../src/lab/lab-names.ts';
import { runProgram } from '../../src/process/run-program.ts';

/** The workstation's line to the machines of a lab. */
export interface Uplink {
  readonly sentBytes: () => number;
  readonly limit: (megabits: number) => Promise<unknown>;
}

/** The host's link to the lab. Packets between machines do not pass it. */
export async function uplinkOf(lab: string): Promise<Uplink> {
  const { stdout } = await runProgram('ip', ['-json', 'link', 'show']);
  const links = JSON.parse(stdout) as readonly { readonly ifname: string; readonly ifalias?: string }[];
  const link = links.find(({ ifalias }) => ifalias === networkName(lab))?.ifname;
  if (link === undefined) throw new Error(`lab ${lab} has no network`);
  return {
    sentBytes: () => Number(readFileSync(`/sys/class/net/${link}/statistics/tx_bytes`, 'utf8')),
    limit: (megabits) =>
      runProgram('tc', [
        'qdisc',
        'add',
        'dev',
        link,
        'root',
        'tbf',
        'rate',
        `${megabits}mbit`,
        'burst',
        '256kb',
        'latency',
        '100ms',
      ]),
  };
}
