import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { NEW_KEYS_DIR } from '../../src/actions/kinds/cluster-keys.ts';
import { kindOf } from '../../src/actions/kinds.ts';
import { FakeRoot } from '../../src/actions/testing/run-compiled.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { parseReported } from '../../src/model/reported.ts';
import { planDeploy } from '../../src/planners/deploy/plan-deploy.ts';
import { COMPANY_CA_SLOTS } from '../../src/planners/nodes/company-ca.ts';
import { clusterOf, plainEntry } from '../../src/planners/testing/any-cluster.ts';
import { bareMachines, inputFor } from '../../src/planners/testing/deploy-input.ts';

const cluster = clusterOf(plainEntry);
const { steps, texts } = planDeploy(inputFor(cluster, bareMachines(cluster))).plan;
const planned = steps.flatMap(({ actions }) => actions).find(({ action }) => action.kind === 'cluster-keys')!.action;

/** Runs the action with the real kubeadm, and returns the values of its slots. */
async function makeKeys(ca?: { readonly certificate: string; readonly key: string }): Promise<Map<string, string>> {
  const { signal } = new AbortController();
  const kubeadm = (await ensureArtifacts(release(defaultVersion), ['kubeadm'], { signal })).get('kubeadm')!.path;
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  root.moves('/run/kubewright');
  root.standIn('kubeadm', `exec '${kubeadm}' "$@"`);
  const there = root.at(NEW_KEYS_DIR);
  const moved = Object.entries(texts).map(([id, text]) => [id, text.replace(NEW_KEYS_DIR, there)] as const);
  const given = ca && { [COMPANY_CA_SLOTS.certificate.slot]: ca.certificate, [COMPANY_CA_SLOTS.key.slot]: ca.key };
  const action = { ...planned, ...(ca && { ca: COMPANY_CA_SLOTS }) };
  const { exitCode, output, markers } = root.run([{ role: 'means', action }], {
    ...Object.fromEntries(moved),
    ...given,
  });
  expect(exitCode, output.join('\n')).toBe(0);
  expect(existsSync(there)).toBe(false);
  return new Map(markers.flatMap((each) => (each.type === 'slot' ? [[each.slot, atob(each.base64)] as const] : [])));
}

it('makes every shared key in the form that other nodes accept, keeps none, and keeps a given CA', async () => {
  const made = await makeKeys();
  for (const { slot, value } of kindOf(planned).provides())
    expect(parseReported(value, made.get(slot.slot.replaceAll('/', '_'))), slot.slot).toBeDefined();
  const subjects = ['ca', 'front-proxy-ca', 'etcd_ca'].map(
    (name) => new X509Certificate(made.get(`pki_${name}.crt`)!).subject,
  );
  expect(subjects).toEqual(['CN=kubernetes', 'CN=front-proxy-ca', 'CN=etcd-ca']);

  const again = await makeKeys({ certificate: made.get('pki_ca.crt')!, key: made.get('pki_ca.key')! });
  const kept = [...made].flatMap(([slot, text]) => (again.get(slot) === text ? slot : []));
  expect(kept).toEqual(['pki_ca.crt', 'pki_ca.key', 'cluster-ca', 'ca-pin']);
});
