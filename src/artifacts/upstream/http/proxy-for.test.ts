import { expect, it } from 'vitest';
import { proxyFor } from './proxy-for.ts';

it.each<readonly [url: string, noProxy: string, isDirect: boolean]>([
  ['https://dl.example', '', false],
  ['https://dl.example', '*', true],
  ['https://dl.example', 'other, DL.example', true],
  ['https://cdn.dl.example', 'dl.example', true],
  ['https://cdndl.example', 'dl.example', false],
  ['https://cdn.dl.example', '*.dl.example', true],
  ['https://dl.example', '.dl.example', false],
  ['https://dl.example', 'dl.example:443', true],
  ['https://dl.example:8443', 'dl.example:443', false],
  ['https://10.1.2.3', '10.0.0.0/8', true],
  ['https://11.1.2.3', '10.0.0.0/8,10.0.0.0/99,2.3', false],
  ['https://[fd00::1]', 'fd00::/8', true],
  ['https://[fd00::1]', 'fd00::1', true],
  ['https://localhost:5000', '', true],
  ['http://dl.example', '', true],
])('%s with NO_PROXY=%s is direct: %s', (url, noProxy, isDirect) => {
  expect(proxyFor(new URL(url), { https_proxy: 'proxy:3128', NO_PROXY: noProxy })?.href).toBe(
    isDirect ? undefined : 'http://proxy:3128/',
  );
});

it.each(['socks5://me:secret@proxy', 'http://me:secret@'])('rejects %s without repeating it', (value) => {
  expect(() => proxyFor(new URL('https://dl.example'), { HTTPS_PROXY: value })).toThrow(
    expect.objectContaining({ code: 'usage', message: 'HTTPS_PROXY is not the URL of an HTTP proxy' }),
  );
});
