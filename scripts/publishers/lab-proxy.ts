import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gatewayOf } from '../../src/lab/lab-addresses.ts';
import { runProgram } from '../../src/process/run-program.ts';

const PORT = 3128;
const LIFETIME_MS = 24 * 60 * 60_000;

export interface LabProxy {
  readonly url: string;
  close(): void;
}

/** Starts tinyproxy for the machines of a lab, which have no other way out. The lab's bridge must exist. */
export async function startLabProxy(subnet: string, directory: string): Promise<LabProxy> {
  const [address, file] = [gatewayOf(subnet), join(directory, 'tinyproxy.conf')];
  const settings = [
    `Listen ${address}`,
    `Port ${PORT}`,
    `Allow ${subnet}`,
    'Timeout 600',
    'User nobody',
    'LogLevel Info',
  ];
  await writeFile(file, `${settings.join('\n')}\n`);
  const stop = new AbortController();
  await new Promise<void>((resolve, reject) => {
    const onLine = (line: string): void => void (line.includes('Accepting connections') && resolve());
    const options = { signal: stop.signal, deadlineMs: LIFETIME_MS, expect: [], onLine };
    runProgram('tinyproxy', ['-d', '-c', file], options).catch(reject);
  });
  return { url: `http://${address}:${PORT}`, close: () => stop.abort() };
}
