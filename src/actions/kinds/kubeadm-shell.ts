import { KUBELET_FLAGS, KUBERNETES_DIR } from '../../facts/kubernetes-paths.ts';
import type { Content } from '../../plan/plan.ts';
import { command } from '../../shell/quote.ts';
import { inputsOf } from '../kind.ts';
import { syncShell } from './founding-shell.ts';
import { kubeadmConfigShell } from './kubeadm-config-shell.ts';
import { limit } from '../../shell/time-limit.ts';
import { unpackImagesShell } from './unpack-images-shell.ts';

/** kubeadm copies the proxy variables of its shell into shared objects (kubeadm util/env.go), so it gets none. */
export const CLEAN_ENVIRONMENT = 'env -i PATH="$PATH" HOME=/root LC_ALL=C';

const KUBEADM_SECONDS = 15 * 60;

/**
 * kubeadm for an action that follows progress, whose step would let it hang for days with the node's lock.
 * `--foreground` keeps it in the process group of the script, so that it ends with the script.
 */
export const TIMED_KUBEADM = `${CLEAN_ENVIRONMENT} timeout --foreground -v -k 10 ${limit(KUBEADM_SECONDS)} kubeadm`;

export const kubeadmLine = (words: string, kubeadm = `${CLEAN_ENVIRONMENT} kubeadm`): string =>
  `${kubeadm} ${words.replace('CONFIG', '--config "$KW_IN/kubeadm.yaml"')}`;

/** Shell that unpacks images next to kubeadm, which mostly waits. The action waits for the end. */
export function unpackMeanwhile(images: readonly string[]): string {
  return `${unpackImagesShell(images)} &
unpacker=$!
trap 'wait "$unpacker" || :' EXIT`;
}

/** One run of kubeadm that makes a node, and the shell around it. */
interface KubeadmRun {
  /** The file that shows an unfinished run. */
  readonly mark: string;
  /** Shell that writes it, if that is more than an empty file. */
  readonly begin?: string | undefined;
  readonly meanwhile: readonly string[];
  readonly kubeadm: string;
  readonly after: readonly string[];
}

/** The mark is on the disk before kubeadm changes anything. After a power cut, it identifies half-done work. */
const markShell = (mark: string): string =>
  `${command('kw_ledger', mark, 'mark')}\n: > ${mark}\nsync ${mark} ${mark.slice(0, mark.lastIndexOf('/'))}`;

/** kubeadm syncs nothing. After a power cut, a node without the mark could have empty manifests and certificates. */
const SYNC_RESULTS = syncShell(KUBERNETES_DIR, KUBELET_FLAGS, '/var/lib/kubelet/*.yaml', '/var/lib/kubelet/pki');

export function kubeadmRun(
  config: Content,
  { mark, begin = markShell(mark), meanwhile, kubeadm, after }: KubeadmRun,
): { readonly shell: string; readonly inputs: ReturnType<typeof inputsOf> } {
  return {
    shell: [
      kubeadmConfigShell(config),
      begin,
      ...meanwhile,
      kubeadm,
      ...after,
      SYNC_RESULTS,
      // From now on, the ledger identifies the cluster by its CA.
      'kw_claim',
      `rm -f ${mark}\nsync ${mark.slice(0, mark.lastIndexOf('/'))}`,
    ].join('\n'),
    inputs: inputsOf(config),
  };
}
