import type { ServiceState } from '../../facts/diagnosis/trouble-facts.ts';
import type { CauseRule } from './cause.ts';

/** A service that fails repeatedly is `activating` between two attempts. */
const fails = (state: ServiceState | undefined): boolean =>
  state !== undefined && state.load !== 'not-found' && (state.active === 'failed' || state.sub === 'auto-restart');
/** Until kubeadm has written its configuration, every kubelet fails. */
const WAITS_FOR_KUBEADM = /config\.yaml.*no such file/;

export const runtimeStoppedCause: CauseRule = {
  code: 'runtime-stopped',
  meaning: 'the container runtime does not run',
  remedy: 'see journalctl -u containerd on the node, repair it, then run the command again',
  explain: ({ node, output, facts: { services, runtimeLog } }) => {
    const state = services['containerd.service'];
    const isAwaited = state?.active === 'inactive' && output.some((line) => line.includes('containerd.sock'));
    if (!fails(state) && !isAwaited) return undefined;
    const last = runtimeLog.at(-1);
    return {
      what: `containerd does not run on ${node}${last === undefined ? '' : `: ${wordsOf(last)}`}`,
      seen: runtimeLog.slice(-3),
    };
  },
};

export const kubeletStoppedCause: CauseRule = {
  code: 'kubelet-stopped',
  meaning: 'the kubelet does not run',
  remedy: 'see journalctl -u kubelet on the node, repair it, then run the command again',
  explain: ({ node, facts: { services, kubeletLog } }) => {
    const last = kubeletLog.at(-1);
    if (!fails(services['kubelet.service']) || last === undefined || WAITS_FOR_KUBEADM.test(last)) return undefined;
    return { what: `the kubelet does not run on ${node}: ${wordsOf(last)}`, seen: kubeletLog.slice(-3) };
  },
};

/** The error in a log line, without date, process and source position. */
export function wordsOf(line: string): string {
  const plain = line.replaceAll(/\\+"/g, '"');
  const [, said] = /"msg":"([^"]*)"/.exec(plain) ?? [];
  const [, why] = /"error":"([^"]*)"/.exec(plain) ?? [];
  // etcd writes JSON.
  if (said !== undefined) return why === undefined ? said : `${said}: ${why}`;
  const [, error] = /\b(?:err|error)="(.*?)"(?: \w+=|$)/.exec(plain) ?? [];
  const [, message] = /\bmsg="(.*?)"(?: \w+=|$)/.exec(plain) ?? [];
  return error ?? message ?? plain.replace(/^[A-Z]\d{4} [\d:.]+ +\d+ \S+\] /, '');
}
