import { objectWords } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import type { Slot } from '../../plan/plan.ts';
import { patientShell } from '../../shell/addon-shell.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { inputWords, type MeansKind } from '../../actions/kind.ts';
import { addonAdvice, type OfAddon } from './addon-objects.ts';

/** Makes the changes that an apply cannot make: other managers for fields, and larger claims of a StatefulSet. */
export interface AddonPatchedAction extends OfAddon {
  readonly kind: 'addon-patched';
  readonly objects: readonly ObjectRef[];
  /** One merge patch in each line, which also names its object. Names of fields may be secret. */
  readonly patches: Slot<'bytes'>;
}

const PATCH = kubectl('patch', '--type=merge', '--field-manager=helm');

export const addonPatchedKind: MeansKind<AddonPatchedAction> = {
  words: ({ addon }) => `prepare the live objects of ${addon}`,
  details: ({ objects }) => ({ command: `${PATCH}   # ${objects.map(objectWords).join(', ')}` }),
  probes: () => [],
  lasts: ({ deadlineSeconds, objects }) => ({ mostSeconds: deadlineSeconds + objects.length }),
  advice: ({ addon }) => addonAdvice(addon),
  script: ({ namespace, deadlineSeconds, patches }) => ({
    shell: `${patientShell(namespace, deadlineSeconds)}
split -l 1 -a 5 ${inputWords(patches)} "$KW_IN/patch."
for patch in "$KW_IN"/patch.*; do patiently ${PATCH} -f "$patch" --patch-file "$patch"; done`,
    inputs: [patches],
  }),
};
