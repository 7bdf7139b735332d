import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { UNTIL_SHELL } from '../../shell/time-limit.ts';
import { AWAIT_SIGNATURE } from './await-signature-shell.ts';

const BY_TOKEN = '    apiServerEndpoint: "api.demo:7443"';

it.each([
  ['until the signature is there', BY_TOKEN, '[ "$(date)" -lt 3 ] || echo jws-kubeconfig-abcdef', 3],
  ['until its time is over', BY_TOKEN, 'echo {}', 10],
  ['once if the request fails', BY_TOKEN, 'return 22', 1],
  ['nothing if kubeadm has a file', 'kubeConfigPath: /a', ':', 0],
])('asks %s, and lets the join start', (_what, config, answer, requests) => {
  const input = `set -eu; KW_IN=$(mktemp -d); trap 'rm -r "$KW_IN"' EXIT; : > "$KW_IN/asked"
echo '${config}' > "$KW_IN/kubeadm.yaml"
date() { grep -c ' https://api.demo:7443/api/.*/cluster-info$' "$KW_IN/asked" || :; }; sleep() { :; }
curl() { echo "$*" >> "$KW_IN/asked"; ${answer}; }
${UNTIL_SHELL}
${AWAIT_SIGNATURE}
wc -l < "$KW_IN/asked"`;
  expect(spawnSync('sh', { input, encoding: 'utf8', timeout: 10_000 }).stdout).toBe(`${requests}\n`);
});
