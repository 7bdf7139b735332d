import { swapKey } from '../../facts/machine/machine-keys.ts';
import { NOT_IN_CONTAINER, recordState } from '../../shell/machine-shell.ts';
import { doneUnless, type Kind } from '../kind.ts';
import { withHost } from '../predict.ts';

/** No swap is in use. A unit turns it off again at boot. */
export interface SwapOffAction {
  readonly kind: 'swap-off';
}

const SWAP_OFF = 'swapoff -a';

export const swapOffKind: Kind<SwapOffAction> = {
  words: () => 'turn swap off',
  effects: 'none',
  details: () => ({ command: SWAP_OFF }),
  progress: (_action, reading) => doneUnless(reading.read(swapKey)),
  script: () => ({ shell: [NOT_IN_CONTAINER, recordState('swap'), SWAP_OFF].join('\n') }),
  predict: (_action, view) => withHost(view, ({ platform }) => ({ platform: { ...platform, isSwapOn: false } })),
};
