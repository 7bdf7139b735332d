import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { launchChromium } from './chromium.ts';

const WIDTH = 1180;
/** Rows of the critical path that are in the picture. */
const ROWS = 3;

/** Writes a picture of the newest run in the web UI, which `tool` starts in `cwd`. */
export async function picturePage(
  tool: string,
  { cwd, env }: { readonly cwd: string; readonly env: Readonly<Record<string, string>> },
  path: string,
): Promise<void> {
  const ui = spawn(tool, ['ui', '--no-open'], {
    cwd,
    env: { ...process.env, ...env },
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
    await page.screenshot({ path, clip });
  } finally {
    ui.kill();
  }
}
