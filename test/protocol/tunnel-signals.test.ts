import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { command } from '../../src/shell/quote.ts';

vi.setConfig({ testTimeout: 120_000 });

/** Prints its signals, and ends a while after the first one, as OpenTofu does. */
const COMMAND = `for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(name, () => (console.log('got', name), setTimeout(() => process.exit(7), 1000)));
setTimeout(() => undefined, 60000);
console.log('ready');`;

const TUNNEL = `import { runWithKubeconfig } from './src/app/kubeconfigs/api-tunnel.ts';
import { listenForInterruption } from './src/main/interruption.ts';
const interruption = listenForInterruption(process);
const code = await runWithKubeconfig([process.execPath, '-e', process.env.COMMAND], { text: '' }, interruption);
console.log('ended', code, interruption.signal.aborted ? 'without the tunnel' : 'with the tunnel');`;

const NODE = [process.execPath, '--input-type=module', '-e', TUNNEL];

test.each([
  ['SIGINT', 'terminal'],
  ['SIGINT', 'group'],
  ['SIGTERM', 'process'],
  ['SIGHUP', 'process'],
] as const)('the command gets %s of the %s once, keeps its tunnel, and leaves no kubeconfig', async (signal, to) => {
  const folder = mkdtempSync(join(tmpdir(), 'kw-signals-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [program = '', ...args] = to === 'terminal' ? ['script', '-qc', `exec ${command(...NODE)}`, '/dev/null'] : NODE;
  const child = spawn(program, args, { detached: true, env: { ...process.env, COMMAND, TMPDIR: folder } });
  let output = '';
  child.stdout.on('data', (part: Buffer) => void (output += part.toString()));
  await expect.poll(() => output, { timeout: 90_000 }).toContain('ready');
  if (to === 'terminal') child.stdin.write('\u0003');
  else process.kill(to === 'group' ? -child.pid! : child.pid!, signal);
  await once(child, 'close');
  expect(output.match(/(got|ended) [\w ]+/g)).toEqual([`got ${signal}`, 'ended 7 with the tunnel']);
  expect(readdirSync(folder).filter((name) => name.startsWith('kubewright'))).toEqual([]);
});
