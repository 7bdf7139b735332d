import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parsePreflight } from './parse-preflight.ts';
import { PREFLIGHT } from './preflight-script.ts';

const base = mkdtempSync(join(tmpdir(), 'kw-stock-'));
afterAll(() => rmSync(base, { recursive: true }));

/** The date of uutils 0.8 at 1795613769.058204117. With a width, it prints all nanoseconds, without leading zeros. */
const UUTILS_DATE = `printf '%s\\n' "\${1#+}" | sed 's/%s/1795613769/; s/%[1-9]N/58204117/; s/%N/058204117/'`;

/** ufw.service is active whether ufw is on or off. */
const SYSTEMCTL =
  `case "$*" in 'is-active -q ufw.service' | 'is-active -q fapolicyd.service') ;; ` +
  "'is-enabled nm-cloud-setup.timer') echo enabled ;; *) exit 1 ;; esac";

/** Runs the real script with these files in place of this machine's. */
function factsWith(shell: string, files: Readonly<Record<string, string>>) {
  const root = mkdtempSync(join(base, 'root-'));
  for (const [path, text] of Object.entries({
    '/bin/date': `#!/bin/sh\n${UUTILS_DATE}`,
    '/bin/systemctl': `#!/bin/sh\n${SYSTEMCTL}`,
    ...files,
  })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  }
  const script = PREFLIGHT.replaceAll(
    /\/etc\/(ufw|containerd)\/|\/usr\/local\/bin\/containerd/g,
    (path) => `${root}${path}`,
  );
  const { stdout } = spawnSync(shell, ['-c', script], {
    encoding: 'utf8',
    env: { PATH: `${root}/bin:/usr/bin:/bin`, LC_ALL: 'C' },
  });
  return parsePreflight(stdout.replaceAll(root, ''));
}

it('reads a stock Ubuntu: the clock of uutils, and ufw that is off', () =>
  expect(factsWith('sh', { '/etc/ufw/ufw.conf': '# ENABLED=yes starts it\nENABLED=no\n' })).toMatchObject({
    clockMs: 1_795_613_769_058,
    firewalls: [],
    runtimeFiles: [],
  }));

it('finds ufw that is on, nm-cloud-setup, fapolicyd, and a containerd from its archive, with bash as the shell', () =>
  expect(
    factsWith('bash', {
      '/etc/ufw/ufw.conf': 'ENABLED=yes\n',
      '/usr/local/bin/containerd': 'ELF',
      '/etc/containerd/config.toml': 'version = 3\n',
    }),
  ).toMatchObject({
    firewalls: ['ufw.service'],
    cloudSetupUnits: ['nm-cloud-setup.timer'],
    hasFapolicyd: true,
    runtimeFiles: ['/usr/local/bin/containerd', '/etc/containerd/config.toml'],
  }));
