// Makes the picture in the README from the newest run of a cluster file. Default: the cluster of `make demo`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { launchChromium } from './docs/chromium.ts';

const root = join(import.meta.dirname, '..');
const [file = join(root, 'demo/cluster.yaml')] = process.argv.slice(2);
const WIDTH = 1180;
/** Rows of the critical path that are in the picture. */
const ROWS = 3;

const ui = spawn(join(root, 'bin/kubewright'), ['ui', '-f', file, '--no-open'], {
  stdio: ['ignore', 'pipe', 'inherit'],
});
try {
  const lines = createInterface(ui.stdout);
  const [url] = (await Promise.race([once(lines, 'line'), once(lines, 'close')])) as [string?];
  if (url === undefined) throw new Error('kubewright ui has ended');
  await using browser = await launchChromium();
  const page = await browser.newPage({ viewport: { width: WIDTH, height: 900 }, reducedMotion: 'reduce' });
  await page.goto(`${url}#runs`);
  const lastRow = await page.getByRole('region', { name: 'Critical path' }).getByRole('row').nth(ROWS).boundingBox();
  const clip = { x: 0, y: 0, width: WIDTH, height: (lastRow?.y ?? 0) + (lastRow?.height ?? 0) };
  await page.screenshot({ path: join(root, 'docs/page.png'), clip });
} finally {
  ui.kill();
}
