import { expect, it } from 'vitest';
import { readingHost } from '../../../../app/testing/reading-host.ts';
import { oldKeyLines, reportOldAddresses } from './report-old-addresses.ts';
import { toHostId } from '../../../../plan/plan.ts';
import { clusterOf, plainEntry } from '../../../../planners/testing/any-cluster.ts';

const { name, address } = plainEntry.nodes[0]!;
const hit = (found: string): string => `hit\t${found}\t/api/v1\tSecret\tshop\tdb\tdata.url\n`;

it.each([
  [`${hit('10.7.7.7')}${hit(address)}end`, 'replace an old address: Secret shop/db has 10.7.7.7 in data.url'],
  ['', 'the search for the old addresses failed: the search did not reach its end'],
])('reports addresses that no node has any more: %j', async (answer, line) => {
  const said: string[] = [];
  const fleet = new Map([[toHostId(name), readingHost(name, () => answer)]]);
  const context = { fleet, signal: new AbortController().signal, onProgress: (text: string) => said.push(text) };
  await reportOldAddresses(clusterOf(plainEntry), { moved: '10.7.7.7', [name]: address }, context);
  expect(said).toEqual([line]);
});

it('names the keys on the machines that a restore leaves behind, and none if it uses all', () => {
  const cluster = clusterOf(plainEntry);
  expect(oldKeyLines(cluster, { moved: '10.7.7.7', [name]: address })).toEqual([
    expect.stringMatching(/machines of moved\. .* still has the CA keys.* rotate ca/),
  ]);
  expect(oldKeyLines(cluster, { [name]: address })).toEqual([]);
});
