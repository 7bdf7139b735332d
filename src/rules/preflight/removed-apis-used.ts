import { minorsBetween } from '../../model/kubernetes-version.ts';
import type { ApiClient, ApiUse } from '../../facts/upgrade/upgrade-facts.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import { complainOf, type Verdict } from '../rule.ts';
import type { PreflightView, UpgradeInput } from './preflight-input.ts';
import { definePreflightRule } from './preflight-rule.ts';

export const removedApisUsed = definePreflightRule({
  code: 'removed-apis-used',
  severity: 'warning',
  title: 'clients use APIs that the new release no longer serves',
  why:
    'after the upgrade, their requests fail. ' +
    'API servers remember requests since their last start, so some of these clients may be gone',
  fix:
    'change these clients to a newer version of the API. ' +
    'To find their objects, run kubectl get with the resource that is shown',
  judge: ({ upgrade }: PreflightView) =>
    upgrade === undefined ? [] : [...complainOf(usesOf(upgrade)), ...unseen(upgrade)],
});

type Server = readonly [
  node: string,
  seen: NonNullable<Extract<UpgradeInput['facts'][string], { state: 'known' }>['value']['controlPlane']>,
];

const serversOf = ({ facts }: UpgradeInput): readonly Server[] =>
  Object.entries(facts).flatMap(([node, fact]) =>
    fact.state === 'known' && fact.value.controlPlane !== undefined ? [[node, fact.value.controlPlane] as const] : [],
  );

function usesOf(upgrade: UpgradeInput): readonly string[] {
  const servers = serversOf(upgrade).map(([, seen]) => seen);
  return removedApiLines(servers, upgrade);
}

type Versions = Pick<UpgradeInput, 'from' | 'to'>;

/** One line for each API in use that a release on the way removes, with its clients. */
export function removedApiLines(servers: readonly ApiUse[], upgrade: Versions): readonly string[] {
  const requested = servers.flatMap(({ requested: apis }) =>
    apis.state === 'known' ? apis.value.filter(({ removedIn }) => isRemoved(removedIn, upgrade)) : [],
  );
  const clients = servers.flatMap(({ clients: found }) => (found.state === 'known' ? found.value : []));
  const apis = [...new Set([...requested, ...clients].map(({ api }) => api))].toSorted(compareStrings);
  return apis.map((api) => `${api}: ${clientWords(clients.filter((client) => client.api === api))}`);
}

/** An API that an earlier release has removed is served no more. */
function isRemoved(removedIn: string, { from, to }: Versions): boolean {
  return minorsBetween(from, `${removedIn}.0`) > 0 && minorsBetween(`${removedIn}.0`, to) >= 0;
}

function clientWords(clients: readonly ApiClient[]): string {
  if (clients.length === 0) return 'requested, but no audit log names the client';
  const last = new Map<string, string>();
  for (const { user, agent, day } of clients.toSorted((a, b) => compareStrings(a.day, b.day)))
    last.set(`${user} with ${agent || 'an unnamed program'}`, day);
  return [...last].map(([client, day]) => `${client}, last on ${day}`).join('; ');
}

function unseen(upgrade: UpgradeInput): readonly Verdict[] {
  const to = upgrade.to.split('.').slice(0, 2).join('.');
  return [
    ...Object.entries(upgrade.facts).flatMap(([node, fact]): readonly Verdict[] =>
      fact.state === 'known' ? [] : [{ node, what: 'whether it is ready for the upgrade', why: fact.why }],
    ),
    ...serversOf(upgrade).flatMap(([node, { requested, clients }]): readonly Verdict[] => [
      ...(requested.state === 'known'
        ? []
        : [{ node, what: `whether clients use APIs that ${to} removes`, why: requested.why }]),
      ...(clients.state === 'known'
        ? []
        : [{ node, what: `which clients use APIs that ${to} removes`, why: clients.why }]),
    ]),
  ];
}
