import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { launchChromium } from '../../scripts/docs/chromium.ts';
import type { PageFiles } from '../../src/app/web-ui/page-files.ts';
import type { FakeVerb, FakeVerbs } from '../../src/app/testing/fake-verbs.ts';
import { runOnBench } from '../../src/cli/testing/cli-bench.ts';
import type { StatusJson } from '../../src/contract/status.ts';
import type { RunEvent } from '../../src/engine/events.ts';
import { compareStrings } from '../../src/util/canonical-json.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import { withManyWorkers, withWorkers } from './many-workers.ts';
import { buildPage, SimulatedSite } from './simulated-site.ts';
import { watchPage } from './watched-page.ts';
import { noteFailedChecks } from '../../src/app/journal/failed-checks.ts';
import { listJournals } from '../../src/app/journal/journal-file.ts';
import { journalDirectory } from '../../src/app/journal/run-journal.ts';
import { reportJson, withNext } from '../../src/contract/report.ts';

const MINUTE_MS = 60_000;
const MORE_PODS = { kubelet: { config: { maxPods: 200 } } };

const scratch = scratchDirectory();
let browser: Browser;
let files: PageFiles;

beforeAll(async () => {
  vi.stubEnv('XDG_STATE_HOME', scratch);
  [browser, files] = await Promise.all([launchChromium(), buildPage(scratch)]);
});

afterAll(async () => {
  vi.unstubAllEnvs();
  await browser.close();
});

const card = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });
const heading = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole('heading', { level: 1, name }).waitFor();
const focused = (page: Page): Promise<string> => page.locator(':focus').innerText();

async function deployed(
  name: string,
  workers: number,
): Promise<{ readonly site: SimulatedSite; readonly events: readonly RunEvent[] }> {
  const site = new SimulatedSite(name, scratch, files);
  await site.describe({ workers });
  return { site, events: await site.apply() };
}

async function planFile(site: SimulatedSite, verbs = site.verbs()): Promise<string> {
  const { stdout, stderr, exitCode } = await runOnBench(['plan', '-f', site.file, '-o', 'html'], { verbs });
  expect(exitCode, stderr).toBe(0);
  writeFileSync(join(scratch, 'plan.html'), stdout);
  return pathToFileURL(join(scratch, 'plan.html')).href;
}

it('shows the cause of a fault first, and the next step', async () => {
  const { site } = await deployed('broken', 1);
  const verbs = site.verbs();
  const fault = {
    ...({ code: 'component-down', severity: 'error', node: 'cp-2', title: 'etcd is crash-looping on cp-2' } as const),
    ...{ evidence: ['etcd says: <b>panic</b>'], why: 'it has no vote', fix: 'rebuild it', command: 'kubewright apply' },
  };
  await using ui = await site.ui({
    ...verbs,
    status: async () => ({
      clusterStatus: async (request) => ({
        ...(await (
          await verbs.status!()
        ).clusterStatus!(request)),
        faults: [fault],
      }),
    }),
    verify: async () => ({ verifyCluster: async () => withNext(reportJson([fault], [])) }),
    estimate: async () => ({ withEstimate: (planned) => ({ ...planned, json: { ...planned.json, faults: [fault] } }) }),
  });
  await using watched = await watchPage(browser, ui.url);
  const { page, picture, problems } = watched;
  await heading(page, fault.title);
  expect(await card(page, 'Fault').innerText()).toContain('etcd says: <b>panic</b>');
  await card(page, 'Findings').getByText(`${fault.command} -f ${site.file}`).waitFor();
  await picture('fault');
  await page.keyboard.press('2');
  await heading(page, 'This plan cannot repair the cluster');
  expect(await card(page, 'Fault').innerText()).toContain('etcd says: <b>panic</b>');
  expect(problems).toEqual([]);
});

it('follows a cluster from its first plan, through its deployment, to a step that fails', async () => {
  const site = new SimulatedSite('prod', scratch, files);
  await site.describe({ workers: 3 });
  await using ui = await site.ui();
  await using watched = await watchPage(browser, ui.url);
  const { page, picture } = watched;
  await heading(page, 'No cluster on these machines yet');

  // The plan, with the keyboard only.
  await page.keyboard.press('2');
  await heading(page, /steps on 6 nodes/);
  expect(await card(page, 'Steps').innerText()).toContain('The same on 3 nodes, shown for w-1');
  await picture('new-plan');
  for (const key of ['/', 'Tab', 'ArrowRight', 'ArrowLeft']) await page.keyboard.press(key);
  expect(await focused(page)).toContain('Prepare the machine');
  await page.keyboard.press('Enter');
  await page.getByRole('dialog').getByText('+net.ipv4.ip_forward').waitFor();
  await picture('plan-step');
  await page.keyboard.press('Escape');
  expect(await focused(page)).toContain('Prepare the machine');

  // A run appears while it is active, and its end arrives without a reload.
  await page.keyboard.press('3');
  await heading(page, 'No runs yet');
  const events = await site.apply();
  const half = events.findLastIndex((event) => event.type === 'step.started' && event.step === 'w-1/join') + 1;
  const write = site.journal(3 * MINUTE_MS);
  write(events.slice(0, half));
  await heading(page, 'apply is running');
  await page
    .getByRole('group', { name: 'w-1' })
    .getByRole('button', { name: /join.*running/ })
    .waitFor();
  await picture('live-run');
  write(events.slice(half));
  await heading(page, 'apply succeeded');
  await page.getByText(/^(\d+) of \1 steps/).waitFor();
  expect(await card(page, 'Critical path').innerText()).toMatch(/Prepare the machine[^]*Create the cluster[^]*Join/);

  await page.keyboard.press('1');
  await heading(page, 'All nodes are ready');
  expect(
    await card(page, 'etcd')
      .getByRole('row', { name: /Leader/ })
      .innerText(),
  ).toContain('cp-1');
  await page.getByText('Quorum holds if 1 member fails').waitFor();
  await card(page, 'Certificates').getByRole('table').waitFor();
  await picture('cluster');
  await card(page, 'Nodes').getByRole('button', { name: 'cp-1' }).click();
  expect(await card(page, 'Resources').innerText()).toMatch(/load 0.40[^]*Memory[^]*9.2 GB of 41.0 GB[^]*Pods\s+6/);
  await picture('resources');
  await page.keyboard.press('Escape');

  // An edit of the file needs no restart.
  await site.describe({ workers: 3, spec: MORE_PODS });
  await page.keyboard.press('2');
  await card(page, 'Changes').getByText('kubelet.service').waitFor();
  await picture('changed-plan');

  site.world.obstacleTo = (text) =>
    text.includes('maxPods') ? 'failed to run Kubelet: maxPods is refused' : undefined;
  site.journal(0)(await site.apply());
  await page.keyboard.press('3');
  await heading(page, 'apply failed');
  expect(await card(page, 'Failed step').locator('pre').innerText()).toContain('maxPods is refused');
  await picture('failed-run');
  await page.getByRole('button', { name: /, failed, / }).click();
  expect(await page.getByRole('dialog').innerText()).toContain('maxPods is refused');
  await picture('failed-step');
  await page.keyboard.press('Escape');
  await page.getByRole('link', { name: /apply succeeded/ }).click();
  await heading(page, 'apply succeeded');
  await page.getByRole('link', { name: /apply failed.*kubelet/ }).waitFor();
  noteFailedChecks(listJournals(journalDirectory('prod'))[0]!, reportJson([], [{ what: 'DNS', why: 'late' }]));
  await heading(page, 'apply ran, but the checks after it failed');
  await picture('failed-checks');

  site.world.machine('cp-3').cut();
  await page.keyboard.press('1');
  await heading(page, '1 node needs attention');
  await page.getByText('No member may fail').waitFor();
  await card(page, 'Findings').getByText('error node-not-ready').waitFor();
  await picture('troubled-cluster');

  const background = async (colorScheme: 'light' | 'dark'): Promise<unknown> => {
    await page.emulateMedia({ colorScheme });
    return page.evaluate('getComputedStyle(document.body).backgroundColor');
  };
  expect(await background('dark')).not.toBe(await background('light'));
  await page.setViewportSize({ width: 400, height: 800 });
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(400);
  await picture('narrow');
  expect(watched.problems).toEqual([]);
});

it('shows 1,000 nodes, with the troubled ones first, and draws only a part of each list', async () => {
  const { site, events } = await deployed('large', 1);
  await site.describe({ workers: 1, spec: MORE_PODS });
  const ofSteps = withWorkers(events.filter(({ type }) => type.startsWith('step.'))).toSorted((a, b) =>
    compareStrings(a.time, b.time),
  );
  const steps = ofSteps.filter(({ type }) => type === 'step.finished').length;
  site.journal(10 * MINUTE_MS)([{ ...events[0]!, steps } as RunEvent, ...ofSteps, events.at(-1)!]);
  await using ui = await site.ui(withManyWorkers(site.verbs(), ['w-412', 'w-733']));
  await using watched = await watchPage(browser, `${ui.url}#plan`);
  const { page, picture } = watched;

  await heading(page, /steps on 1000 nodes/);
  expect(await card(page, 'Steps').getByRole('heading', { level: 3 }).count()).toBeLessThan(5);
  await picture('large-plan');

  await page.keyboard.press('1');
  await heading(page, '2 nodes need attention');
  const names = card(page, 'Nodes').getByRole('rowheader');
  expect((await names.allInnerTexts()).slice(0, 7)).toEqual(['w-412', 'w-733', 'cp-1', 'cp-2', 'cp-3', 'w-1', 'w-2']);
  expect(await names.count()).toBeLessThan(50);
  await card(page, 'Certificates').getByRole('table').waitFor();
  await picture('large-cluster');
  await page.getByRole('searchbox').fill('w-997');
  await expect.poll(() => names.allInnerTexts()).toEqual(['w-997']);

  await page.getByRole('link', { name: 'Runs' }).click();
  await page.getByText(/^(\d+) of \1 steps/).waitFor();
  await page.getByText('24 of 1,000').waitFor();
  await picture('large-run');
  await page.getByRole('searchbox').fill('w-997');
  await page.getByRole('group', { name: 'w-997' }).getByRole('button').first().click();
  await page.getByRole('dialog').getByText('w-997/prepare').waitFor();
  expect(watched.problems).toEqual([]);
});

it('shows reviewers the pods that move, and first those that need their consent', async () => {
  const { site } = await deployed('drained', 1);
  await site.describe({ workers: 1, spec: MORE_PODS });
  const moves = Array.from({ length: 12 }, (_, index) => ({ pod: `shop/web-${index}`, owner: 'Deployment/web' }));
  const concerns = [
    { effect: 'loses-data', object: 'pod shop/cache-0', why: 'it has an emptyDir volume', allow: 'data-loss=w-1' },
  ] as const;
  const workloads = [{ node: 'w-1', operation: 'drain', moves, concerns }] as const;
  const objects = [
    {
      object: 'Deployment shop/web',
      change: 'update',
      restarts: true,
      fields: [{ path: 'spec.replicas', from: '2', to: '3' }],
    },
  ] as const;
  const addons = [
    { name: 'shop', operation: 'upgrade', why: 'its values changed', objects, regenerated: [], hooks: [], notes: [] },
  ] as const;
  const estimate: FakeVerb<'estimate'> = async () => ({
    withEstimate: (planned) => ({ ...planned, json: { ...planned.json, workloads, addons } }),
  });
  await using watched = await watchPage(browser, await planFile(site, { ...site.verbs(), estimate }));
  const { page } = watched;
  expect(await card(page, 'Workloads').getByRole('row').nth(1).innerText()).toMatch(
    /Loses data\s+pod shop\/cache-0\s+w-1.*--allow data-loss=w-1/s,
  );
  expect(await card(page, 'Steps').innerText()).toContain('12 pods move');
  // The worker goes first. The control planes share a lane, and restart in turns.
  expect(
    await card(page, 'Steps')
      .getByRole('button', { name: /settings of the kubelet/ })
      .allInnerTexts(),
  ).toEqual([expect.stringMatching(/^1\s/), expect.stringMatching(/^2–4\s/)]);
  expect(await card(page, 'Add-ons').locator('.added').innerText()).toContain('spec.replicas: 3');
  await watched.picture('report');
  expect(watched.problems).toEqual([]);
});

describe('a node that reports markup in every field', () => {
  const MARKUP = `</script></pre><script>alert(1)</script><img src=x onerror=alert(2)><!--"'\u202E`;
  const SHOWN = MARKUP.replace('\u202E', '<U+202E>');
  /** Fields that kubewright fills from a fixed set of words, or with times and digests. */
  const OWN = new RegExp(
    '^(apiVersion|kind|type|role|result|severity|change|when|time|' +
      'notAfter|notReadyBecause|text|owner|effect|operation|state)$',
  );
  const poisoned = <T>(value: T): T =>
    JSON.parse(
      JSON.stringify(value, (key, inner: unknown) =>
        typeof inner === 'string' && !OWN.test(key) ? `${inner}${MARKUP}` : inner,
      ),
    ) as T;

  /** Adds what the simulation does not have. */
  const withMore = (status: StatusJson): StatusJson => ({
    ...status,
    endpoint: { ...status.endpoint, virtualAddress: { address: '172.16.0.100', heldBy: ['cp-2'] } },
    addons: [
      {
        name: 'shop',
        type: 'chart',
        namespace: 'shop',
        version: '1.2.0',
        inFile: true,
        state: 'unhealthy',
        problems: ['no pod is ready'],
      },
    ],
  });

  function lying(verbs: FakeVerbs): FakeVerbs {
    return {
      ...verbs,
      status: async () => ({
        clusterStatus: async (request) => poisoned(withMore(await (await verbs.status!()).clusterStatus!(request))),
      }),
      verify: async () => ({
        verifyCluster: async (request) => poisoned(await (await verbs.verify!()).verifyCluster!(request)),
      }),
      certs: async () => ({
        ...(await verbs.certs!()),
        listCertificates: async (request) => poisoned(await (await verbs.certs!()).listCertificates!(request)),
      }),
      estimate: async () => ({ withEstimate: (planned) => ({ ...planned, json: poisoned(planned.json) }) }),
    };
  }

  async function expectOnlyText(page: Page, scripts: number): Promise<void> {
    expect(await page.getByRole('dialog').innerText()).toContain(SHOWN);
    expect({ scripts: await page.locator('script').count(), images: await page.locator('img').count() }).toEqual({
      scripts,
      images: 0,
    });
    expect(await page.content()).not.toContain('\u202E');
  }

  let site: SimulatedSite;

  beforeAll(async () => {
    ({ site } = await deployed('hostile', 1));
    await site.describe({ workers: 1, spec: MORE_PODS });
    site.world.obstacleTo = (text) => (text.includes('maxPods') ? MARKUP : undefined);
    site.journal(MINUTE_MS)(poisoned(await site.apply()));
    // The failed value goes no further, so only another one has steps.
    await site.describe({ workers: 1, spec: { kubelet: { config: { maxPods: 150 } } } });
  });

  it('changes nothing but text in the page', async () => {
    site.world.machine('w-1').cut();
    await using ui = await site.ui(lying(site.verbs()));
    await using watched = await watchPage(browser, ui.url);
    const { page } = watched;
    await card(page, 'Findings').getByText(SHOWN).first().waitFor();
    await card(page, 'Certificates').getByText(SHOWN).first().waitFor();
    expect(await card(page, 'Add-ons').innerText()).toContain(`no pod is ready${SHOWN}`);
    expect(await card(page, 'API').innerText()).toContain(`on cp-2${SHOWN}`);
    await watched.picture('hostile');
    for (const [key, name] of Object.entries({ 1: 'Nodes', 2: 'Steps', 3: 'Timeline' })) {
      await page.keyboard.press(key);
      await card(page, name).getByRole('button').first().click();
      await expectOnlyText(page, 1);
      await page.keyboard.press('Escape');
    }
    expect(watched.problems).toEqual([]);

    // The policy is a second guard, for a defect in the page.
    await expect(page.evaluate('document.body.innerHTML = "<b>x</b>"')).rejects.toThrow('TrustedHTML');
    await expect(
      page.evaluate(`fetch(${JSON.stringify(ui.url.replace('127.0.0.1', 'localhost'))}, { mode: 'no-cors' })`),
    ).rejects.toThrow('Failed to fetch');
    expect(watched.problems.join('\n')).toContain("connect-src 'self'");
    site.world.machine('w-1').boot();
  });

  it('changes nothing but text in the file of plan -o html, with and without scripts', async () => {
    const url = await planFile(site, lying(site.verbs()));
    await using watched = await watchPage(browser, url);
    await card(watched.page, 'Steps').getByRole('button').first().click();
    await expectOnlyText(watched.page, 2);
    expect(watched.problems).toEqual([]);

    const plain = await browser.newPage({ javaScriptEnabled: false });
    await plain.goto(url);
    expect(await plain.locator('pre').innerText()).toContain(`why: `);
    expect(await plain.locator('pre').innerText()).toContain(SHOWN);
    expect(await plain.locator('img').count()).toBe(0);
  });
});
