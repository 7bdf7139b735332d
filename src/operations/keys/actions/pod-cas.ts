import { CLUSTER_CA } from '../../../facts/kubernetes-paths.ts';
import type { MeansKind } from '../../../actions/kind.ts';
import { KUBELET_DATA_SHELL } from '../../../shell/data-folders.ts';

/**
 * The pods of this node have the new CA in their files.
 * Programs that read the file for each connection then need no restart.
 */
export interface PodCasAction {
  readonly kind: 'pod-cas';
  readonly node: string;
}

/**
 * The kubelet updates the files of a pod within about 90 seconds.
 * It does not do that for pods that are ending, so this gives up without an error.
 */
const UPDATED_SECONDS = 150;

export const podCasKind: MeansKind<PodCasAction> = {
  words: ({ node }) => `wait until the pods on ${node} have the new CA`,
  details: () => ({}),
  probes: () => [],
  lasts: () => ({ mostSeconds: UPDATED_SECONDS }),
  onlyWaits: true,
  script: () => ({
    shell: [
      KUBELET_DATA_SHELL,
      'are_updated() {',
      '  for file in "$kw_kubelet_data"/pods/*/volumes/kubernetes.io~projected/kube-api-access-*/ca.crt; do',
      `    [ ! -e "$file" ] || cmp -s "$file" ${CLUSTER_CA} || return 1`,
      '  done',
      '}',
      `kw_until ${UPDATED_SECONDS} 'the files of all pods' are_updated || :`,
    ].join('\n'),
    inputs: [],
  }),
};
