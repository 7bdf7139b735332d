import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { DRIFTED_EXIT } from '../../src/actions/kind.ts';
import { FakeRoot } from '../../src/actions/testing/run-compiled.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { HELM } from '../../src/shell/addon-shell.ts';
import { ADMIN_KUBECONFIG } from '../../src/shell/kubectl.ts';

const KEEP = { annotations: { 'helm.sh/resource-policy': 'keep' } };

/** The live claim `shop/data` is marked to stay. The real kubectl reads the release's claims, with this metadata. */
async function remove(...claims: readonly object[]) {
  const made = await ensureArtifacts(release(defaultVersion), ['kubectl'], { signal: new AbortController().signal });
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  const manifest = claims
    .map((more) => ({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data', ...more } }))
    .map((claim) => `---\n# Source: claim.yaml\n${JSON.stringify(claim)}\n`);
  const files = {
    manifest: manifest.join(''),
    [ADMIN_KUBECONFIG]: '',
    [HELM]: `#!/bin/sh\necho "helm $*" >> ${root.at('calls')}\ncat ${root.at('manifest')}\n`,
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(root.at(path)), { recursive: true });
    writeFileSync(root.at(path), text, { mode: 0o700 });
  }
  root.moves(HELM, ADMIN_KUBECONFIG);
  root.standIn(
    'kubectl',
    String.raw`case "$*" in
      *' --local '*) exec ${made.get('kubectl')!.path} "$@" ;;
      *' get -f '*) printf 'u1\tPersistentVolumeClaim\tshop\tdata\tshop\tkeep\n' ;;
    esac`,
  );
  const place = { release: 'shop', namespace: 'shop', deadlineSeconds: 3 };
  const run = root.run([{ role: 'means', action: { kind: 'helm-release-absent', ...place, deletable: [], crds: [] } }]);
  return { ...run, hasUninstalled: root.calls().some((call) => call.includes(' uninstall ')) };
}

it('a removal stops for a claim that is marked to stay only in the cluster', async () => {
  expect(await remove({}, { ...KEEP, namespace: 'other' })).toMatchObject({
    exitCode: DRIFTED_EXIT,
    output: [expect.stringContaining('PersistentVolumeClaim shop/data (only the chart can keep it')],
    hasUninstalled: false,
  });
});

it.each([{}, { namespace: 'shop' }])('a removal continues if the release has that mark, with %j', async (place) => {
  expect(await remove({ ...KEEP, ...place })).toMatchObject({ exitCode: 0, hasUninstalled: true });
});
