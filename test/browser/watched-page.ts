import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';

/** Generous, because a busy host is slow. A passing test never waits for it. */
const PATIENCE_MS = 60_000;

export interface WatchedPage extends AsyncDisposable {
  readonly page: Page;
  /** Errors of the script, violations of its policy, dialogs, and requests for anything outside its own address. */
  readonly problems: readonly string[];
  /** Saves the page in both colour schemes, if `KUBEWRIGHT_SCREENSHOTS` names a folder. */
  readonly picture: (name: string) => Promise<void>;
}

export async function watchPage(
  browser: Browser,
  url: string,
  prepare?: (page: Page) => Promise<void>,
): Promise<WatchedPage> {
  const page = await browser.newPage({ viewport: { width: 1360, height: 900 }, reducedMotion: 'reduce' });
  page.setDefaultTimeout(PATIENCE_MS);
  const problems: string[] = [];
  page.on('pageerror', (error) => problems.push(error.stack ?? error.message));
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
  page.on('dialog', (dialog) => (problems.push(`dialog: ${dialog.message()}`), void dialog.dismiss()));
  page.on(
    'request',
    (request) => request.url().startsWith(url.replace(/#.*/, '')) || problems.push(`request for ${request.url()}`),
  );
  await prepare?.(page);
  await page.goto(url);
  const picture = async (name: string): Promise<void> => {
    const folder = process.env['KUBEWRIGHT_SCREENSHOTS'];
    if (folder === undefined) return;
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({
        path: join(folder, `${name}-${colorScheme}.png`),
        fullPage: (await page.getByRole('dialog').count()) === 0,
      });
    }
  };
  return { page, problems, picture, [Symbol.asyncDispose]: () => page.close() };
}
