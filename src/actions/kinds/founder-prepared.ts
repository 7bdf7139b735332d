import { foundingText, initMarkKey, type FoundingRecord } from '../../facts/founding-record.ts';
import { etcdDataKey } from '../../facts/join-state.ts';
import { KUBERNETES_DIR } from '../../facts/kubernetes-paths.ts';
import type { Content } from '../../plan/plan.ts';
import { command } from '../../shell/quote.ts';
import { ENCRYPTION_CONFIG, INIT_MARK } from '../../shell/remote-paths.ts';
import { sha256 } from '../../util/sha256.ts';
import { doneIf, inputsOf, type Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { syncShell, writeMarkShell } from './founding-shell.ts';
import { kubeadmConfigShell } from './kubeadm-config-shell.ts';
import { CLEAN_ENVIRONMENT } from './kubeadm-shell.ts';

/**
 * This control plane of a new cluster has passed kubeadm's checks, and has its data of etcd and the shared keys on its
 * disk. It can then start without any other machine.
 */
export interface FounderPreparedAction extends Omit<FoundingRecord, 'stage'> {
  readonly kind: 'founder-prepared';
  readonly node: string;
  readonly config: Content;
}

const textOf = ({ members, fixed }: FounderPreparedAction): string =>
  foundingText({ stage: 'prepared', members, fixed });

const ENCRYPTION_DIR = ENCRYPTION_CONFIG.slice(0, ENCRYPTION_CONFIG.lastIndexOf('/'));

export const founderPreparedKind: Kind<FounderPreparedAction> = {
  words: ({ node }) => `run kubeadm's checks on ${node}, and record that it can start`,
  effects: 'none',
  details: () => ({ command: 'kubeadm init phase preflight --config kubeadm.yaml' }),
  probes: () => [{ probe: 'file', path: INIT_MARK, text: true }],
  progress: (action, reading) => {
    const data = doneIf(reading.read(etcdDataKey));
    return data === 'done' ? doneIf(reading.read(initMarkKey), (text) => text === textOf(action)) : data;
  },
  script: (action) => ({
    shell: [
      kubeadmConfigShell(action.config),
      `${CLEAN_ENVIRONMENT} kubeadm init phase preflight --config "$KW_IN/kubeadm.yaml"`,
      syncShell(KUBERNETES_DIR, ENCRYPTION_DIR),
      writeMarkShell(command('printf', '%s', textOf(action))),
    ].join('\n'),
    inputs: inputsOf(action.config),
  }),
  predict: (action, view) => {
    const text = textOf(action);
    const mark = { sha256: sha256(text), sizeBytes: Buffer.byteLength(text), mode: '644', owner: 'root:root', text };
    return withHost(view, ({ files }) => ({
      hasEtcdData: true,
      files: { ...files, [INIT_MARK]: { type: 'file', ...mark } },
    }));
  },
};
