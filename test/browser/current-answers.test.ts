import { appendFileSync, rmSync } from 'node:fs';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { launchChromium } from '../../scripts/docs/chromium.ts';
import { journalDirectory } from '../../src/app/journal/run-journal.ts';
import type { FakeVerbs } from '../../src/app/testing/fake-verbs.ts';
import { listRuns } from '../../src/app/web-ui/run-records.ts';
import { runOnBench } from '../../src/cli/testing/cli-bench.ts';
import { reportJson, withNext, type FindingJson, type ReportJson } from '../../src/contract/report.ts';
import type { StatusJson } from '../../src/contract/status.ts';
import type { RunEvent } from '../../src/engine/events.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import { withManyWorkers } from './many-workers.ts';
import { buildPage, SimulatedSite } from './simulated-site.ts';
import { timePage } from './timed-page.ts';

const NO_DNS: FindingJson = {
  code: 'replicas-spread',
  severity: 'error',
  title: 'a service that every node needs does not run',
  evidence: ['kube-system/Deployment/coredns has 0 pods ready'],
  why: 'pods resolve no names',
  fix: 'restore its objects',
  command: 'kubewright apply',
};
const MATCHES = 'The cluster matches the cluster file.';
const NO_SERVER = 'kubewright ui does not answer';

const scratch = scratchDirectory();
let browser: Browser;
let site: SimulatedSite;
/** Of the deployment. */
let events: readonly RunEvent[];

beforeAll(async () => {
  vi.stubEnv('XDG_STATE_HOME', scratch);
  const [launched, files] = await Promise.all([launchChromium(), buildPage(scratch)]);
  browser = launched;
  site = new SimulatedSite('prod', scratch, files);
  await site.describe({ workers: 1 });
  events = await site.apply();
});

beforeEach(() => rmSync(journalDirectory('prod'), { recursive: true, force: true }));

afterAll(async () => {
  vi.unstubAllEnvs();
  await browser.close();
});

const card = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });
const heading = (page: Page, name: string | RegExp): Locator =>
  page.getByRole('heading', { level: 1, name, exact: true });
const green = (page: Page): Locator => page.locator('h1 .good');
const reportOf = (...findings: readonly FindingJson[]): ReportJson => withNext(reportJson(findings, []));
const halfOfRun = (): readonly RunEvent[] =>
  events.slice(0, events.findLastIndex((event) => event.type === 'step.started' && event.step === 'w-1/join') + 1);

/** The simulation has no pods, so the findings are given. Its status is taken once, because these tests ask often. */
function withFindings(check: () => Promise<ReportJson>, verbs = site.verbs()): FakeVerbs {
  let seen: Promise<StatusJson> | undefined;
  return {
    ...verbs,
    status: async () => {
      const { clusterStatus } = await verbs.status!();
      return { clusterStatus: (request) => (seen ??= clusterStatus!(request)) };
    },
    verify: async () => ({ verifyCluster: check }),
  };
}

describe('the findings', () => {
  it('follow a fault that the status does not show, and its end', async () => {
    let report = reportOf();
    await using ui = await site.ui(withFindings(async () => report));
    await using timed = await timePage(browser, ui.url);
    const { page } = timed;
    await green(page).waitFor();
    report = reportOf(NO_DNS);
    await timed.shows(heading(page, 'All nodes are ready, with 1 error'), 20);
    report = reportOf();
    await timed.shows(green(page), 20);
    expect(await card(page, 'Findings').innerText()).toContain('Nothing found');
    report = { ...reportOf(), ok: false };
    await timed.shows(heading(page, 'All nodes are ready, but the checks did not pass'), 20);
    expect(timed.problems).toEqual([]);
  });

  it('are not green while they load, when they are overdue, and when they cannot be made', async () => {
    let next = Promise.withResolvers<ReportJson>();
    await using ui = await site.ui(withFindings(() => next.promise));
    await using timed = await timePage(browser, ui.url);
    const { page } = timed;
    timed.held.add('findings');
    await card(page, 'Nodes').waitFor();
    expect(await page.locator('h1').innerText()).toBe('All nodes are ready, the checks are pending');
    next.resolve(reportOf());
    await green(page).waitFor();

    next = Promise.withResolvers();
    await timed.pass(24);
    expect(await green(page).count(), 'a look that has only begun').toBe(1);
    await timed.shows(card(page, 'Findings').getByText(/As of .* no newer answer yet/), 40);
    expect(await green(page).count()).toBe(0);
    await timed.picture('overdue');
    next.reject(new Error('broken'));
    await timed.shows(heading(page, 'All nodes are ready, but the checks could not run'), 4);
  });

  it('offer the command that the terminal prints', async () => {
    const verbs: FakeVerbs = {
      ...site.verbs(),
      verify: async () => ({
        verifyCluster: async ({ advise }) => advise?.(reportOf(NO_DNS), {} as never) ?? reportOf(NO_DNS),
      }),
      advice: async () => ({
        adviseFromPlan: async () =>
          reportOf(
            { ...NO_DNS, command: 'kubewright apply --allow data-loss=w-1' },
            { ...NO_DNS, code: 'z', node: 'w-1' },
          ),
      }),
    };
    const { stdout } = await runOnBench(['verify', '-f', site.file, '-o', 'json'], { verbs });
    const commands = (JSON.parse(stdout) as ReportJson).findings.map(({ command }) => command);
    expect(commands[0]).toBe(`kubewright apply --allow data-loss=w-1 -f ${site.file}`);
    await using ui = await site.ui(verbs);
    await using timed = await timePage(browser, ui.url);
    const { page } = timed;
    await page.locator('.command').last().waitFor();
    expect((await page.locator('.command').allTextContents()).toReversed()).toEqual(commands);
    await page.keyboard.press('3');
    await timed.shows(page.getByText(`Try kubewright apply -f ${site.file}`), 2);
  });

  it('are old after a time in a hidden tab, which asks nothing', async () => {
    await using ui = await site.ui(withFindings(async () => reportOf()));
    await using timed = await timePage(browser, ui.url);
    const { page } = timed;
    const hide = (value: boolean): Promise<unknown> =>
      page.evaluate(`Object.defineProperty(document, 'hidden', { value: ${value}, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'));
        Promise.resolve().then(() => document.querySelector('h1').innerText)`);
    await green(page).waitFor();
    await hide(true);
    await timed.pass(2);
    const before = timed.asked.length;
    await page.clock.fastForward('01:00:00');
    await timed.pass(2);
    expect(timed.asked.length).toBe(before);
    expect(await hide(false)).toMatch(/^Last seen: /);
    await timed.shows(green(page), 4);
  });

  it('leave a large cluster a pause, and no other look runs next to them', async () => {
    const next = Promise.withResolvers<ReportJson>();
    await using ui = await site.ui(withFindings(() => next.promise, withManyWorkers(site.verbs(), [])));
    await using timed = await timePage(browser, ui.url);
    const looks = (): readonly string[] => timed.asked.filter((name) => ['status', 'findings'].includes(name));
    timed.held.add('findings');
    await expect.poll(looks, { timeout: 60_000 }).toEqual(['status', 'findings']);
    await timed.pass(20);
    expect(looks()).toEqual(['status', 'findings']);
    next.resolve(reportOf());
    await card(timed.page, 'Findings').getByText('Nothing found').waitFor();
    await timed.pass(20);
    expect(looks().slice(2)).toContain('status');
    expect(looks().slice(2)).not.toContain('findings');
  });
});

it('follows an edit of the cluster file, an error in it, and its fix', async () => {
  const verbs = withFindings(async () => reportOf());
  let planned: Promise<unknown> = Promise.resolve();
  await using ui = await site.ui({ ...verbs, plan: () => planned.then(() => verbs.plan!()) });
  await using timed = await timePage(browser, `${ui.url}#plan`);
  const { page } = timed;
  await page.getByText(MATCHES).waitFor();
  const slow = Promise.withResolvers();
  planned = slow.promise;
  timed.held.add('plan');
  await site.describe({ workers: 1, spec: { kubelet: { config: { maxPods: 200 } } } });
  await timed.shows(page.getByText(/As of .* the cluster file has changed/), 4);
  expect(await page.getByText(MATCHES).count()).toBe(0);
  await timed.picture('edited');
  slow.resolve(undefined);
  timed.held.clear();
  await timed.shows(card(page, 'Changes'), 20);

  await page.keyboard.press('1');
  appendFileSync(site.file, 'misspelt: true\n');
  await timed.shows(page.getByText('cluster-file-invalid'), 10);
  await timed.pass(4);
  await site.describe({ workers: 1 });
  await timed.shows(green(page), 10);
  await timed.shows(card(page, 'Certificates').getByRole('table'), 10);
  expect(await page.getByRole('alert').count()).toBe(0);
  await page.keyboard.press('2');
  await timed.shows(page.getByText(MATCHES), 20);
});

describe('a run', () => {
  it('has no success before its checks have ended, and then shows their evidence and fix', async () => {
    await using ui = await site.ui();
    await using timed = await timePage(browser, `${ui.url}#runs`);
    const { page } = timed;
    for (const [spec, report, end] of [
      [{ kubelet: { config: { maxPods: 150 } } }, reportOf(), 'apply succeeded'],
      [{}, reportOf(NO_DNS), 'apply ran, but the checks after it failed'],
    ] as const) {
      const [begun, checked] = [Promise.withResolvers(), Promise.withResolvers<ReportJson>()];
      await site.describe({ workers: 1, spec });
      const applied = site.applyAndCheck(() => (begun.resolve(undefined), checked.promise));
      await begun.promise;
      await timed.pass(4);
      const during = await page.locator('.heading').innerText();
      checked.resolve(report);
      await applied;
      expect(during).toMatch(/^apply is running[^]*checking the result/);
      await timed.shows(heading(page, end), 4);
    }
    const checks = card(page, 'Checks after the run');
    await timed.shows(checks.getByText(NO_DNS.evidence[0]!), 4);
    expect(await checks.innerText()).toContain(NO_DNS.fix);
    expect(await checks.innerText()).toContain(`kubewright verify -f ${site.file}`);
    await timed.picture('checks');
  });

  it('freezes at the last answer when ui ends, with one banner', async () => {
    site.journal(60_000)(halfOfRun().slice(0, 8));
    await using ui = await site.ui(withFindings(async () => reportOf()));
    await using timed = await timePage(browser, ui.url);
    const { page } = timed;
    const progress = async (): Promise<unknown> => [
      await page.locator('.heading p').innerText(),
      await page.locator('.axis i').getAttribute('style'),
    ];
    await green(page).waitFor();
    await page.keyboard.press('3');
    await card(page, 'Timeline').waitFor();
    const first = await progress();
    await timed.pass(4);
    expect(await progress()).not.toEqual(first);

    await ui[Symbol.asyncDispose]();
    await timed.shows(page.getByText(NO_SERVER).first(), 4);
    const last = await progress();
    await timed.pass(10);
    expect(await progress()).toEqual(last);
    await timed.picture('frozen');
    for (const [key, title] of Object.entries({ 3: /^Last seen: apply is running/, 1: /^Last seen: All nodes/ })) {
      await page.keyboard.press(key);
      await timed.shows(heading(page, title), 2);
      expect(await page.getByRole('alert').count()).toBe(1);
      expect(await page.locator('.heading').innerText()).toMatch(/As of \d\d:\d\d:\d\d/);
      expect(await page.getByText('Updated').count()).toBe(0);
    }
  });

  it('that does not exist is not replaced by the newest', async () => {
    site.journal(600_000)(events);
    await using ui = await site.ui();
    await using timed = await timePage(browser, `${ui.url}#runs/2020-01-01-gone`);
    const { page } = timed;
    await timed.shows(heading(page, 'No such run'), 4);
    await page.getByRole('link', { name: /apply succeeded/ }).click();
    await heading(page, 'apply succeeded').waitFor();
    expect(await heading(page, 'No such run').count()).toBe(0);
  });

  it('that was killed has a next step', async () => {
    const [start, ...rest] = halfOfRun();
    const withoutProcess: object = { ...start, owner: undefined };
    site.journal(600_000)([withoutProcess as RunEvent, ...rest]);
    await using ui = await site.ui();
    await using timed = await timePage(browser, `${ui.url}#runs`);
    const { page } = timed;
    await timed.shows(card(page, 'Unfinished run').getByText(`kubewright apply -f ${site.file}`), 4);
    await page.locator('.legend .unfinished').waitFor();
    expect(await heading(page, 'apply succeeded').count()).toBe(0);
    await timed.picture('killed');
  });
});

it('has a banner while ui hangs, and none afterwards', async () => {
  const verbs = withFindings(async () => reportOf());
  let awake: Promise<unknown> = Promise.resolve();
  await using ui = await site.ui({
    ...verbs,
    page: async () => ({ ...(await verbs.page!()), listRuns: (name) => awake.then(() => listRuns(name)) }),
  });
  await using timed = await timePage(browser, ui.url);
  const { page } = timed;
  await green(page).waitFor();
  const suspension = Promise.withResolvers();
  awake = suspension.promise;
  timed.held.add('runs');
  await timed.shows(page.getByRole('alert').getByText(NO_SERVER), 10);
  expect(await green(page).count()).toBe(0);
  await timed.picture('hangs');
  suspension.resolve(undefined);
  timed.held.clear();
  await timed.shows(green(page), 10);
  expect(await page.getByRole('alert').count()).toBe(0);
});

it('fits a window of 380 px', async () => {
  site.journal(900_000)(events);
  site.journal(600_000)(events);
  await using ui = await site.ui();
  await using timed = await timePage(browser, ui.url);
  const { page } = timed;
  const outOfView = (): Promise<unknown> =>
    page.evaluate(`[...document.querySelectorAll('td, tbody th')]
      .filter((cell) => cell.getBoundingClientRect().right > innerWidth).map((cell) => cell.innerText)`);
  await page.setViewportSize({ width: 380, height: 800 });
  await card(page, 'Certificates').getByRole('table').waitFor();
  expect(await outOfView()).toEqual([]);
  await timed.picture('narrow-cluster');
  await page.keyboard.press('3');
  await card(page, 'Critical path').waitFor();
  await timed.picture('narrow-run');
  expect(await outOfView()).toEqual([]);
  // On a busy host, a late pulse shows a note above it for a moment.
  const top = async () => (await page.getByRole('navigation', { name: 'Runs' }).boundingBox())?.y;
  await expect.poll(top, { timeout: 30_000 }).toBeLessThan(200);
  const labels = await Promise.all((await page.locator('.axis span:visible').all()).map((each) => each.boundingBox()));
  expect(labels.length).toBeGreaterThan(1);
  expect(labels.filter((box, index) => box!.x + box!.width > (labels[index + 1]?.x ?? 380))).toEqual([]);
});

it('names the arrow keys, and keeps the focus after the last "Show more" and after a link in a drawer', async () => {
  await site.describe({ workers: 1, spec: { kubelet: { config: { maxPods: 120 } } } });
  await using ui = await site.ui();
  await using timed = await timePage(browser, ui.url);
  const { page } = timed;
  await card(page, 'Certificates')
    .getByRole('button', { name: /^Show \d+ more/ })
    .press('Enter');
  expect(await page.locator(':focus').allInnerTexts()).toEqual(['Show fewer']);
  expect(await card(page, 'Nodes').innerText()).toContain('Arrow keys move between nodes');
  await page.keyboard.press('2');
  await card(page, 'Steps').getByText('Arrow keys move between steps').waitFor();
  await card(page, 'Steps')
    .getByRole('button', { name: /settings of the kubelet/ })
    .last()
    .click();
  await page.locator('dialog .links button').first().press('Enter');
  expect(await page.locator('dialog :focus').count()).toBe(1);
  await site.describe({ workers: 1 });
});

// Last, because the simulated pods of the node do not come back.
it('names the node whose certificates are missing, and shows them when it is back', async () => {
  site.world.machine('w-1').cut();
  await using ui = await site.ui();
  await using timed = await timePage(browser, ui.url);
  const certificates = card(timed.page, 'Certificates');
  await certificates.getByRole('table').waitFor();
  const text = await certificates.innerText();
  await timed.picture('node-off');
  site.world.machine('w-1').boot();
  expect(text).toContain('This list lacks w-1');
  expect(text).toMatch(/\d{4}-\d\d-\d\d/);
  await timed.shows(certificates.filter({ hasNotText: 'lacks' }), 20);
  await card(timed.page, 'Nodes').getByRole('button', { name: 'w-1' }).click();
  await timed.page.getByRole('dialog').getByText('kubelet-client-current.pem').waitFor();
});
