import { hostOfNode } from '../../facts/observed.ts';
import type { Verdict } from '../rule.ts';
import type { PreflightView } from './preflight-input.ts';
import { definePreflightRule } from './preflight-rule.ts';

const SECOND_MS = 1000;
/**
 * etcd logs a warning from one second on. For a clock that is further behind,
 * new tokens and certificates are not valid yet.
 */
const WARNING_MS = 2 * SECOND_MS;
const ERROR_MS = 30 * SECOND_MS;

/** How far a clock is ahead of the workstation's. The exact value is between the two. */
interface Offset {
  readonly name: string;
  readonly leastMs: number;
  readonly mostMs: number;
}

export const clockSkew = definePreflightRule({
  code: 'clock-skew',
  severity: 'error',
  grades: 'below 30 seconds it is a warning',
  title: "the machine's clock differs from the other clocks",
  why:
    'new certificates and tokens are not valid yet on the machine, so joins fail. ' +
    'Later, leases and leader elections fail',
  fix:
    'run chrony or systemd-timesyncd on every machine, ' +
    'from the same source, and wait until timedatectl says synchronized',
  judge: (view) => {
    const offsets = offsetsOf(view);
    const median = [...offsets].sort((a, b) => middle(a) - middle(b))[Math.floor((offsets.length - 1) / 2)];
    const fresh = new Set(view.fresh.map(({ node }) => node.name));
    return median === undefined || fresh.size === 0 ? [] : offsets.flatMap((offset) => judgeOffset(offset, median));
  },
});

const middle = ({ leastMs, mostMs }: Offset): number => (leastMs + mostMs) / 2;

function offsetsOf({ nodes, snapshot }: PreflightView): readonly Offset[] {
  return nodes.flatMap(({ name }) => {
    const host = hostOfNode(snapshot, name);
    if (host.state !== 'known' || host.value.preflight === undefined || host.value.lookedAt === undefined) return [];
    const { preflight, lookedAt } = host.value;
    return [{ name, leastMs: preflight.clockMs - lookedAt.untilMs, mostMs: preflight.clockMs - lookedAt.fromMs }];
  });
}

/** Counts only the certain part of the difference. The duration of the request is not part of it. */
function judgeOffset(offset: Offset, median: Offset): readonly Verdict[] {
  const aheadMs = offset.leastMs - median.mostMs;
  const behindMs = median.leastMs - offset.mostMs;
  const skewMs = Math.max(aheadMs, behindMs);
  if (skewMs < WARNING_MS) return [];
  const words =
    `its clock is at least ${Math.floor(skewMs / SECOND_MS)} s ` +
    `${aheadMs > behindMs ? 'ahead of' : 'behind'} that of ${median.name}`;
  return [{ node: offset.name, evidence: [words], severity: skewMs < ERROR_MS ? 'warning' : 'error' }];
}
