import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

const SHOWN = 10;

/** Every chart and set of manifests of the file is installed, and its workloads are ready. */
export const addonUnhealthy: VerifyRule = defineRule({
  code: 'addon-unhealthy',
  severity: 'error',
  title: 'a chart or a set of manifests does not work',
  why: 'the cluster lacks something that its file asks for',
  fix:
    'kubewright apply installs what is absent or unfinished. ' +
    'For pods that are not ready, read kubectl describe and kubectl logs',
  judge: ({ addons }: VerifyInput) =>
    addons === undefined
      ? []
      : judgeSeen(addons, { what: 'the charts and manifests' }, ({ health }) =>
          health.flatMap(({ name, inFile, problems }) =>
            inFile ? complainOf(problems.slice(0, SHOWN).map((problem) => `${name}: ${problem}`)) : [],
          ),
        ),
});

/** Operators start images that no template names. */
export const imageNotBundled: VerifyRule = defineRule({
  code: 'image-not-bundled',
  severity: 'warning',
  title: 'pods use images that the bundle lacks',
  why: 'a new node without a network cannot start them',
  fix: 'list them under images of an add-on, then make the bundle again',
  judge: ({ addons }: VerifyInput) =>
    addons === undefined
      ? []
      : judgeSeen(addons, { what: 'the charts and manifests' }, ({ unbundled }) => complainOf(unbundled)),
});

/** Each preset works when an application uses it. */
export const presetBroken: VerifyRule = defineRule({
  code: 'preset-broken',
  severity: 'error',
  title: 'a preset does not serve applications',
  why: 'applications get no address, no route or no volume',
  fix: 'read the logs of its pods. kubewright status shows its namespace',
  judge: ({ presetProofs }: VerifyInput) =>
    presetProofs === undefined
      ? []
      : judgeSeen(presetProofs, { what: 'the presets' }, (proofs) =>
          Object.entries(proofs).flatMap(([key, why]) => complainOf(why === '' ? [] : [`${key}: ${why}`])),
        ),
});
