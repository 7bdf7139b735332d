import { clusterKey } from '../../../facts/keys.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import type { Kind } from '../../../actions/kind.ts';
import { withCluster } from '../../../actions/predict.ts';

/** No bootstrap tokens with these IDs, no matter who made them. */
export interface TokensAbsentAction {
  readonly kind: 'tokens-absent';
  /** The public part of each token, six characters. */
  readonly ids: readonly string[];
}

const removal = ({ ids }: TokensAbsentAction): string =>
  kubectl('-n', 'kube-system', 'delete', 'secret', '--ignore-not-found', ...ids.map((id) => `bootstrap-token-${id}`));

export const tokensAbsentKind: Kind<TokensAbsentAction> = {
  words: ({ ids }) => `delete bootstrap ${ids.length === 1 ? 'token' : 'tokens'} ${ids.join(', ')}`,
  details: (action) => ({ command: removal(action) }),
  probes: () => [],
  progress: ({ ids }, reading) => {
    const fact = reading.read(
      clusterKey(
        `bootstrap tokens ${ids.join(' ')}`,
        ({ bootstrapTokens }) => bootstrapTokens.filter(({ id }) => ids.includes(id)).length,
        (count) => `${count} of them`,
      ),
    );
    if (fact.state !== 'known') return 'unknown';
    return fact.value === 0 ? 'done' : 'absent';
  },
  script: (action) => ({ shell: removal(action), inputs: [] }),
  predict: ({ ids }, view) =>
    withCluster(view, ({ bootstrapTokens }) => ({
      bootstrapTokens: bootstrapTokens.filter(({ id }) => !ids.includes(id)),
    })),
};
