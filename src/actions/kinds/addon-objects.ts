import { objectWords } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import type { Slot } from '../../plan/plan.ts';
import { listAppliedShell, managerOf, patientShell } from '../../shell/addon-shell.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { command, quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';
import { inputName, inputWords } from '../kind.ts';

interface OfAddon {
  readonly addon: string;
  readonly namespace: string;
  readonly deadlineSeconds: number;
}

/** Applies objects of an add-on server-side. They are no text of the plan, because Secrets may be among them. */
export interface AddonObjectsAction extends OfAddon {
  readonly kind: 'addon-objects';
  readonly objects: Slot<'bytes'>;
  /** Only if the plan has named fields that others own. */
  readonly forces: boolean;
  /** Names of the CRDs among them. The action waits until the API serves their kinds. */
  readonly crds: readonly string[];
}

/** Waits for the rollouts of an add-on's workloads. */
export interface AddonReadyAction extends OfAddon {
  readonly kind: 'addon-ready';
  readonly workloads: readonly ObjectRef[];
}

/** Deletes one object, unless another one has taken its name since the plan. It never removes finalizers. */
export interface AddonObjectAbsentAction extends OfAddon {
  readonly kind: 'addon-object-absent';
  readonly object: ObjectRef;
  /** In the API. */
  readonly path: string;
  readonly uid: string;
  /** The object stays if the step has applied it. A chart that asks the cluster can have other objects than the plan saw. */
  readonly unlessApplied: boolean;
}

const applyWords = ({ addon, forces }: AddonObjectsAction): readonly string[] => [
  'apply',
  '--server-side',
  ...(forces ? ['--force-conflicts'] : []),
  `--field-manager=${managerOf(addon)}`,
  '-f',
];

export const addonObjectsKind: MeansKind<AddonObjectsAction> = {
  words: ({ objects }) => `apply ${objects.shown}`,
  details: (action) => ({ command: kubectl(...applyWords(action), '-') }),
  probes: () => [],
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: 2 * deadlineSeconds }),
  script: (action) => {
    const { namespace, deadlineSeconds, objects, crds } = action;
    const established = kubectl('wait', '--for=condition=Established', timeFlag('--timeout', deadlineSeconds), ...crds.map((name) => `crd/${name}`));
    const lines = [
      patientShell(namespace, deadlineSeconds),
      `patiently ${kubectl(...applyWords(action))} ${inputWords(objects)}`,
      // kubectl fails while a new CRD has no conditions at all.
      ...(crds.length === 0 ? [] : [`established() { ${established} > /dev/null 2>&1; }`, `kw_until ${deadlineSeconds} 'the API server to serve the new kinds' established`]),
      `ln -f ${inputWords(objects)} "$KW_IN/applied.${inputName(objects)}"`,
    ];
    return { shell: lines.join('\n'), inputs: [objects] };
  },
};

export const addonReadyKind: MeansKind<AddonReadyAction> = {
  words: ({ addon }) => `wait until the workloads of ${addon} are rolled out`,
  details: () => ({}),
  probes: () => [],
  lasts: ({ deadlineSeconds, workloads }) => ({ mostSeconds: deadlineSeconds * workloads.length }),
  script: ({ workloads, deadlineSeconds }) => ({
    shell: [
      ':',
      ...workloads.flatMap(({ kind, name, namespace = 'default' }) => [
        patientShell(namespace, deadlineSeconds),
        `patiently ${kubectl('-n', namespace, 'rollout', 'status', `${kind.toLowerCase()}/${name}`, timeFlag('--timeout', deadlineSeconds))} || { ${command('printf', '%s\\n', `${kind} ${namespace}/${name} is not ready`)}; exit 1; }`,
      ]),
    ].join('\n'),
    inputs: [],
  }),
  startsPods: true,
};

export const addonObjectAbsentKind: MeansKind<AddonObjectAbsentAction> = {
  words: ({ object }) => `delete ${objectWords(object)}`,
  details: ({ path, uid }) => ({ command: `${kubectl('delete', '--raw', path)}   # only with the UID ${uid}` }),
  probes: () => [],
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  script: ({ namespace, object, path, uid, unlessApplied, deadlineSeconds }) => {
    const options = JSON.stringify({ apiVersion: 'v1', kind: 'DeleteOptions', propagationPolicy: 'Background', preconditions: { uid } });
    const lines = [
      ...(unlessApplied ? [listAppliedShell(namespace), 'list_applied', `! ${command('grep', '-qF', '--', uid)} "$KW_IN/listing" || exit 0`] : []),
      `answer=$(${command('printf', '%s', options)} | ${kubectl('delete', '--raw', path, '-f', '-')} 2>&1) ||`,
      `  case $answer in *'(NotFound)'* | *'(Conflict)'*) ;; *) printf '%s\\n' "$answer"; exit 1 ;; esac`,
      `case $answer in *'"status":"Success"'*) exit 0 ;; esac`,
      `is_gone() { if now=$(${kubectl('get', '--raw', path)} 2>&1); then case $now in *${quote(`"uid":"${uid}"`)}*) false ;; esac; else case $now in *'(NotFound)'*) ;; *) false ;; esac; fi; }`,
      `kw_pause=1 kw_until ${deadlineSeconds} ${quote(`the end of ${objectWords(object)}. Its finalizers need their controller`)} is_gone`,
    ];
    return { shell: lines.join('\n'), inputs: [] };
  },
};
