import { expect, it } from 'vitest';
import { parseSearch } from './parse-search.ts';

it("leaves out kubewright's copies of ConfigMaps, and keeps those of people", () => {
  const hits = ['kubeadm-config-before-3a042fe208', 'coredns-before-upgrade'].map((name) =>
    ['hit', '10.0.0.1', '/api/v1/configmaps', 'ConfigMap', 'kube-system', name, 'data.text'].join('\t'),
  );
  expect(parseSearch([...hits, 'end'].join('\n'), ['10.0.0.1'])).toMatchObject({
    value: { mentions: [{ name: 'coredns-before-upgrade' }] },
  });
});

it.each([
  [429, true],
  [403, false],
])('names conversion webhooks after status %i: %s', (status, isNamed) => {
  const answer = `unread\t/apis/x.io/v2/bs\tcurl: (22) The requested URL returned error: ${status}\nend`;
  expect(JSON.stringify(parseSearch(answer, [])).includes('conversion webhook')).toBe(isNamed);
});
