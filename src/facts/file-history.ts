import { LEDGER } from '../shell/remote-paths.ts';
import { KUBELET_CONFIG } from './kubernetes-paths.ts';
import { linesOf } from './observe/sections.ts';
import type { Question } from './question.ts';

/** What a node knows about the origin of its files. */
export interface FileHistory {
  /** `PATH sha256` of each text that kubewright has ever written there. The order says nothing. */
  readonly written: ReadonlySet<string>;
  /** When the kubelet's configuration was last written, in seconds. kubeadm writes it, so the ledger lacks it. */
  readonly kubeletConfigTime: number | undefined;
}

/** The probe `ledger` would also read every file and count the trees, which is too slow for each `verify`. */
export const FILE_HISTORY_SCRIPT = `[ ! -f ${KUBELET_CONFIG} ] || stat -c %Y ${KUBELET_CONFIG}
[ ! -s ${LEDGER} ] || LC_ALL=C sed -nE 's/^\\{"path":"([^"]*)","what":"file","sha256":"([0-9a-f]+)".*/\\1 \\2/p' ${LEDGER}`;

export const fileHistoryQuestion: Question<FileHistory> = {
  id: 'file-history',
  script: FILE_HISTORY_SCRIPT,
  timeoutMs: 20_000,
  parse: (answer) => {
    const lines = linesOf(answer);
    const time = lines.find((line) => /^\d+$/.test(line));
    return {
      written: new Set(lines.filter((line) => line.startsWith('/'))),
      kubeletConfigTime: time === undefined ? undefined : Number(time),
    };
  },
};
