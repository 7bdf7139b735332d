import { expect, it } from 'vitest';
import { ASKED_ARTIFACTS } from '../../src/app/releases/release-programs.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { encoded, recorded } from '../../src/facts/testing/recorded-answers.ts';
import type { Host } from '../../src/hosts/host.ts';
import { auditUpgrade } from '../../src/operations/audit/run/audit-upgrade.ts';
import { ALL, base64, world } from '../../src/operations/audit/testing/answering-machines.ts';
import { withWorkloads } from '../../src/sim/encode-workloads.ts';

const { signal } = new AbortController();
const KUBELET = 'kubelet\0--kubeconfig=/etc/kubernetes/kubelet.conf\0';
const GATES = '--feature-gates=SizeMemoryBackedVolumes=true,NodeSwap=true\0';

/** A machine of the recorded cluster, with Kubernetes 1.35 and two gates on its kubelet. */
function hostAt(address: string): Host {
  const host = world(ALL).host(address);
  const edited = (section: string): string =>
    Buffer.from(section, 'base64')
      .toString()
      .replace('v1.36.3', 'v1.35.4')
      .replace(base64(KUBELET), base64(KUBELET + GATES));
  const read: Host['read'] = async (script, options) => {
    if (script.includes('apiserver_requested_deprecated_apis')) return encoded({ apis: 'exit 0', 'apis.exit': '0' });
    if (options.topic?.id === 'cluster') return encoded(recorded('cluster'));
    const answer = await host.read(script, options);
    if (!answer.startsWith('{')) return answer;
    const sections = Object.entries(JSON.parse(answer) as Record<string, string>);
    return encoded(Object.fromEntries(sections.map(([name, text]) => [name, edited(text)])));
  };
  return withWorkloads({ ...host, read }, {});
}

const audit = (version: string) =>
  auditUpgrade(version, {
    reach: { given: [hostAt('10.88.210.11')], more: (addresses) => addresses.map(hostAt) },
    signal,
  });

it('audit --upgrade names the gate that the programs in the cache have lost', async () => {
  await ensureArtifacts(release(defaultVersion), ASKED_ARTIFACTS, { signal });
  expect((await audit('1.36')).findings.filter(({ code }) => code === 'feature-gates-removed')).toMatchObject([
    {
      severity: 'error',
      evidence: [expect.stringContaining('kubelet has the feature gate SizeMemoryBackedVolumes=true')],
    },
  ]);
});

it('audit --upgrade says that it has not checked the gates without such programs', async () => {
  expect((await audit('1.99')).unknown).toContainEqual({
    what: 'the feature gates',
    why: expect.stringContaining('the cache has no binaries'),
  });
});
