import { existsSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Upstream's charts are not in this repository. This variable names a folder that has each of them under its name.
 * With the value `internet`, tests take them from their publishers.
 */
const VARIABLE = 'KUBEWRIGHT_TEST_CHARTS';
const place = process.env[VARIABLE] ?? '';

export const hasInternet = place === 'internet';

const MIRROR = 'KUBEWRIGHT_UPSTREAM_MIRROR';
const hasMirror = (process.env[MIRROR] ?? '') !== '';

const NEEDS = {
  charts: { isMet: place !== '', value: 'a folder with the charts, or to internet' },
  images: {
    isMet: hasInternet || (place !== '' && hasMirror),
    value: `internet, or to a folder with the charts and ${MIRROR} to a mirror with their images`,
  },
  internet: { isMet: hasInternet, value: 'internet' },
};

/** Tells why a test cannot run. Returns whether it can. */
export function canRun(test: string, needs: keyof typeof NEEDS): boolean {
  const { isMet, value } = NEEDS[needs];
  if (!isMet) console.warn(`${test} cannot run: set ${VARIABLE} to ${value}`);
  return isMet;
}

function local(name: string): string {
  if (!existsSync(join(place, name))) throw new Error(`${VARIABLE} names ${place}, which lacks ${name}`);
  return join(place, name);
}

/** The keys of an entry that name a chart. A preset knows its own publisher. */
export function upstreamChart(
  name: string,
  published: { readonly repository?: string; readonly version?: string } = {},
): object {
  if (!hasInternet) return { chart: local(name) };
  return published.repository === undefined ? {} : { chart: name, ...published };
}

/** The same for the manifests of a preset. */
export const upstreamManifests = (name: string): object => (hasInternet ? {} : { path: local(name) });

export const FLANNEL_CHART = { repository: 'https://flannel-io.github.io/flannel', version: 'v0.28.4' };
