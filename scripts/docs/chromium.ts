import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium, type Browser } from 'playwright-core';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome'];
/** Without them, Chromium asks its maker's servers at every start. */
const QUIET = [
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** Starts the Chromium in `KUBEWRIGHT_CHROMIUM`, or the first one on the PATH, without a window. */
export function launchChromium(): Promise<Browser> {
  const onPath = (process.env['PATH'] ?? '')
    .split(delimiter)
    .flatMap((folder) => NAMES.map((name) => join(folder, name)));
  const executablePath = process.env['KUBEWRIGHT_CHROMIUM'] ?? onPath.find((path) => existsSync(path));
  if (executablePath === undefined)
    throw new Error(
      'Chromium is not installed. Install the package chromium, or put its path into KUBEWRIGHT_CHROMIUM',
    );
  return chromium.launch({ executablePath, args: QUIET });
}
