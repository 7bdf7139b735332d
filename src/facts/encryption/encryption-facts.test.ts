import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { PLAIN_TEXT, encryptionConfig } from '../../model/encryption-config.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { sha256 } from '../../util/sha256.ts';
import { ENCRYPTION_STATE, parseEncryption, printEncryption } from './encryption-facts.ts';

const directory = mkdtempSync(join(tmpdir(), 'kw-encryption-'));
afterAll(() => rmSync(directory, { recursive: true }));

const KEYS = ['key-0a1b2c3d', 'key-4e5f6071'].map((name) => ({ name, secret: `${'aZ9+/'.repeat(8)}AAA=` }));
const OTHER = sha256('another server');

/** The output of the script on a control plane with this configuration. Its API server shows these metrics. */
function answer(text: string, metrics: string): string {
  const file = join(directory, 'encryption.json');
  writeFileSync(file, text);
  writeFileSync(join(directory, 'kubectl'), `#!/bin/sh\ncat <<'END'\n${metrics}\nEND\n`, { mode: 0o755 });
  return spawnSync('sh', ['-c', ENCRYPTION_STATE.replaceAll(ENCRYPTION_CONFIG, file)], {
    encoding: 'utf8',
    env: { PATH: `${directory}:/usr/bin:/bin` },
  }).stdout;
}

/** The format of the API server (encryptionconfig/metrics). */
const metricsOf = (digest: string): string =>
  [
    '# TYPE apiserver_encryption_config_controller_last_config_info gauge',
    `apiserver_encryption_config_controller_last_config_info{apiserver_id_hash="sha256:${OTHER}",` +
      `hash="sha256:${digest}"} 1`,
    'apiserver_encryption_config_controller_automatic_reloads_total{status="success"} 1',
  ].join('\n');

it('names the keys and the configuration in use, and tells no key', () => {
  const text = encryptionConfig(KEYS);
  const printed = answer(text, metricsOf(sha256(text)));
  expect(parseEncryption(printed)).toEqual({
    keys: KEYS.map(({ name }) => name),
    digest: sha256(text),
    loaded: sha256(text),
  });
  expect(printed).not.toContain('aZ9+/');
});

it('knows no keys of a configuration that others wrote, and shows none of its text', () => {
  const text = encryptionConfig(KEYS).replace('secretbox', 'aescbc');
  const printed = answer(text, '');
  expect(parseEncryption(printed)).toEqual({ keys: [], digest: sha256(text), loaded: '' });
  expect(printed).not.toContain('aZ9+/');
});

it('reads what a simulated control plane prints, and nothing out of a text of another form', () => {
  const facts = { keys: ['key-0a1b2c3d'], digest: sha256('a'), loaded: sha256('b') };
  expect(parseEncryption(printEncryption(facts))).toEqual(facts);
  expect(parseEncryption('key|key-0a1b2c3d\nfile|\u001B[31m\nloaded|x\n')).toEqual({
    keys: [],
    digest: '',
    loaded: '',
  });
});

const PLAIN = { name: PLAIN_TEXT, secret: '' };

it.each([[[PLAIN]], [[PLAIN, KEYS[0]!]], [[KEYS[0]!, PLAIN]]])(
  'names plain text at its place among the keys: %#',
  (keys) => {
    const text = encryptionConfig(keys);
    expect(parseEncryption(answer(text, metricsOf(sha256(text))))).toEqual({
      keys: keys.map(({ name }) => name),
      digest: sha256(text),
      loaded: sha256(text),
    });
  },
);
