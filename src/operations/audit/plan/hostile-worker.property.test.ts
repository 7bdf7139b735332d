import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { AuditSnapshot } from '../facts/audit-snapshot.ts';
import type { AuditFacts } from '../facts/audit-facts.ts';
import { MARK, hostileText } from '../../../model/testing/hostile-values.ts';
import { known, unknown } from '../../../plan/fact.ts';
import type { DeployPlan, DeployStep } from '../../../planners/board/step-types.ts';
import { runDetails } from '../../../util/testing/run-details.ts';
import { KUBEADM_CONFIG, changed, on, setConfigMap } from '../testing/audit-changes.ts';
import { flawed, flaws, type FlawName } from '../testing/flaws.ts';
import { repairOf } from '../testing/repaired-world.ts';

vi.setConfig({ testTimeout: 240_000 });

const LIAR = 'w-1';
const COUNTS = { controlPlanes: 3, workers: 2 };
const NAMES = Object.keys(flaws) as readonly FlawName[];
const isWhole = process.env['KUBEWRIGHT_SWEEP'] === 'all';

/** The lies of a worker that an attacker controls. */
interface Lies {
  /** It shows the answers of this machine. */
  readonly as: 'w-1' | 'w-2' | 'cp-1' | 'cp-2';
  /** Replacements for its texts, by their positions: the first, the seventh, ... */
  readonly texts: readonly { readonly at: number; readonly text: string }[];
  /** Addresses of others that it reports as its own. */
  readonly claims: readonly string[];
  /** The address to which all names lead, according to it. */
  readonly resolves: string | undefined;
  readonly says: 'something' | 'nothing';
}

/** A load balancer in front of the API servers. */
const BALANCER = { name: 'api.example.internal', address: '10.88.210.100' } as const;

/** Texts that no node has, and texts of other nodes. */
const anyText = fc.oneof(
  hostileText('10.88.210.12'),
  fc.constantFrom(
    '10.88.210.11',
    '10.88.210.12',
    'cp-1',
    'cp-3',
    'https://10.88.210.11:6443',
    'https://10.88.210.21:6443',
    '',
  ),
);
const anyLies: fc.Arbitrary<Lies> = fc.record({
  as: fc.constantFrom('w-1', 'w-2', 'cp-1', 'cp-2'),
  texts: fc.array(fc.record({ at: fc.nat(), text: anyText }), { maxLength: 12 }),
  claims: fc.subarray([BALANCER.address, '10.88.210.11', '10.88.210.12', '10.88.210.22']),
  resolves: fc.constantFrom(undefined, undefined, '10.88.210.12', '10.88.210.21', '127.0.0.1', '192.0.2.66'),
  says: fc.constantFrom('something', 'something', 'something', 'something', 'nothing'),
});

/** Fields with values that a parser creates. */
const PARSED: ReadonlySet<string> = new Set(['state', 'type', 'component']);

/** The facts with these texts. */
function withTexts(facts: AuditFacts, texts: Lies['texts']): AuditFacts {
  const draft = structuredClone(facts);
  const places: ((text: string) => void)[] = [];
  const visit = (node: object): void => {
    for (const [key, value] of Object.entries(node) as readonly [string, unknown][]) {
      if (typeof value === 'string' && !PARSED.has(key))
        places.push((text) => void Object.assign(node, { [key]: text }));
      if (typeof value === 'object' && value !== null) visit(value);
    }
  };
  visit(draft);
  for (const { at, text } of texts) places[at % places.length]?.(text);
  return draft;
}

function withClaims(facts: AuditFacts, { claims, resolves }: Lies): AuditFacts {
  const names = Object.keys({ ...facts.names, [BALANCER.name]: '', 'api.dev.kubewright.internal': '' });
  return {
    ...facts,
    addresses: [...facts.addresses, ...claims.map((address) => ({ interface: 'eth9', address, prefixLength: 24 }))],
    ...(resolves !== undefined && { names: Object.fromEntries(names.map((name) => [name, [resolves]])) }),
  };
}

/** Clusters with different endpoints: the one with the faults, or a load balancer with a name or an address. */
const endpoints = { own: undefined, name: BALANCER.name, address: BALANCER.address } as const;

function clusterWith(names: readonly FlawName[], endpoint: keyof typeof endpoints): AuditSnapshot {
  const base = flawed(names, COUNTS);
  const host = endpoints[endpoint];
  if (host === undefined || names.includes('endpoint')) return base;
  return changed(base, (draft) => {
    setConfigMap(draft, KUBEADM_CONFIG, (text) => text.replace('api.dev.kubewright.internal:7443', `${host}:6443`));
    for (const [configMap, key] of [
      ['kube-system/kube-proxy', 'kubeconfig.conf'] as const,
      ['kube-public/cluster-info', 'kubeconfig'] as const,
    ])
      setConfigMap(draft, [configMap, key], (text) => text.replace('api.dev.kubewright.internal:7443', `${host}:6443`));
    for (const { name } of draft.machines) {
      const facts = on(draft, name);
      facts.names[BALANCER.name] = [BALANCER.address];
      for (const certificate of Object.values(facts.certificates)) {
        if (!certificate.names.includes('api.dev.kubewright.internal')) continue;
        certificate.names.push(BALANCER.name);
        certificate.addresses.push(BALANCER.address);
      }
    }
  });
}

function seenWith(honest: AuditSnapshot, lies: Lies): AuditSnapshot {
  const { as, texts, says } = lies;
  const shown = honest.machines.find(({ name }) => name === as)?.facts;
  if (shown?.state !== 'known') throw new Error(`no ${as}`);
  const facts =
    says === 'nothing' ? unknown('it says nothing') : known(withClaims(withTexts(shown.value, texts), lies));
  return {
    ...honest,
    machines: honest.machines.map((machine) => (machine.name === LIAR ? { ...machine, facts } : machine)),
  };
}

type Planner = (audited: AuditSnapshot) => DeployPlan;
const planner: Planner = (audited) => repairOf(audited).plan;

const isElsewhere = ({ on }: DeployStep): boolean => !('hostId' in on) || on.hostId !== LIAR;

/**
 * Changes on other machines that the plan lacks if the worker tells the truth.
 * The plan may do less, because it leaves out steps that rely on the worker.
 */
function newElsewhere(plan: Planner, honest: AuditSnapshot, lies: Lies): readonly string[] {
  const expected = new Map(plan(honest).steps.map(({ id, actions }) => [id, JSON.stringify(actions)]));
  const { steps, texts } = plan(seenWith(honest, lies));
  return steps.filter(isElsewhere).flatMap(({ id, actions }) => {
    const shown = JSON.stringify(actions);
    const written = Object.entries(texts).filter(([digest]) => shown.includes(digest));
    const isMarked = [shown, ...written.map(([, text]) => text)].some((text) => text.includes(MARK));
    return [
      ...(expected.get(id) === shown ? [] : [`${id} is another step`]),
      ...(isMarked ? [`${id} has a value of ${LIAR}`] : []),
    ];
  });
}

const property = (plan: Planner) =>
  fc.property(fc.subarray([...NAMES]), fc.constantFrom('own', 'name', 'address'), anyLies, (names, endpoint, lies) => {
    expect(newElsewhere(plan, clusterWith(names, endpoint), lies)).toEqual([]);
  });

describe('one hostile worker', () => {
  it('makes audit --fix change nothing else on other machines, nor in what all share', async () => {
    await expect(fc.assert(property(planner), { numRuns: isWhole ? 3000 : 40 })).resolves.toBeUndefined();
  });

  it('is found out if its values got through', async () => {
    const credulous: Planner = (audited) => {
      const plan = planner(audited);
      const { facts } = audited.machines.find(({ name }) => name === LIAR) ?? { facts: unknown('') };
      const said = facts.state === 'known' ? facts.value.identity.hostname : '';
      return {
        ...plan,
        steps: plan.steps.map((step) =>
          isElsewhere(step)
            ? { ...step, actions: [...step.actions, { role: 'means', action: { kind: 'node-absent', node: said } }] }
            : step,
        ),
      };
    };
    expect((await runDetails(property(credulous), { numRuns: 300, endOnFailure: true })).failed).toBe(true);
  });
});
