import { STATE_DIR } from '../shell/remote-paths.ts';
import type { HostFacts } from './host-facts.ts';

export const RENEWAL_TIMER = 'kubewright-certificate-renewal.timer';
export const RENEWAL_SERVICE = 'kubewright-certificate-renewal.service';

/** One line about the timer's last run: `TIME|RESULT|TIME OF THE LAST RENEWAL|WHY`. */
export const RENEWAL_RESULT = `${STATE_DIR}/renewal-result`;

const RESULTS = ['not-due', 'renewed', 'waiting', 'failed'] as const;

interface RenewalResult {
  readonly time: string;
  readonly result: (typeof RESULTS)[number];
  readonly renewedAt?: string;
  readonly why?: string;
}

const isTime = (text: string): boolean =>
  /^\d{4}-.{14}Z$/.test(text) && new Date(text).toJSON() === text.replace('Z', '.000Z');

/** Undefined if the timer has not run yet, or if its line cannot be read. */
function renewalResultOn({ files }: Pick<HostFacts, 'files'>): RenewalResult | undefined {
  const file = files[RENEWAL_RESULT];
  const line = file?.type === 'file' ? (file.text ?? '').trim() : '';
  if (!/^[ -~]{1,400}$/.test(line)) return undefined;
  const [time = '', word, renewedAt = '', ...rest] = line.split('|');
  const result = RESULTS.find((each) => each === word);
  if (result === undefined || !isTime(time)) return undefined;
  const why = rest.join('|');
  return { time, result, ...(isTime(renewedAt) && { renewedAt }), ...(why !== '' && { why }) };
}

/** The timer runs every hour. */
const MOST_AGE_MS = 3 * 3_600_000;

interface RenewalTimer {
  readonly active: boolean;
  readonly last?: RenewalResult;
  readonly warning?: string;
}

/** Undefined if the host has no timer. The warning covers what the timer could not write down itself. */
export function renewalTimerOn(host: Pick<HostFacts, 'files' | 'units'>, now: Date): RenewalTimer | undefined {
  const [timer, service] = [host.units[RENEWAL_TIMER], host.units[RENEWAL_SERVICE]];
  if (timer === undefined || timer.load === 'not-found') return undefined;
  const last = renewalResultOn(host);
  const known = { active: timer.active === 'active', ...(last !== undefined && { last }) };
  if (service?.active === 'failed' && last?.result !== 'failed')
    return { ...known, warning: 'its last run failed and left no result, for example because the disk is full' };
  if (last !== undefined && now.getTime() - Date.parse(last.time) > MOST_AGE_MS)
    return { ...known, warning: 'its timer should run every hour, but has no newer result' };
  return known;
}
