import { swapKey } from '../../facts/machine/machine-keys.ts';
import { NOT_IN_CONTAINER, recordState } from '../../shell/machine-shell.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';

/** No swap is in use. A unit turns it off again at boot. */
export interface SwapOffAction {
  readonly kind: 'swap-off';
}

const SWAP_OFF = 'swapoff -a';

export const swapOffKind: Kind<SwapOffAction> = {
  words: () => 'turn swap off',
  details: () => ({ command: SWAP_OFF }),
  probes: () => [],
  progress: (_action, reading) => {
    const fact = reading.read(swapKey);
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'absent' : 'done';
  },
  script: () => ({ shell: [NOT_IN_CONTAINER, recordState('swap'), SWAP_OFF].join('\n'), inputs: [] }),
  predict: (_action, view) => withHost(view, ({ platform }) => ({ platform: { ...platform, isSwapOn: false } })),
};
