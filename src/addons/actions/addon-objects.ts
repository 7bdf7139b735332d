import { inputName, inputWords, type MeansKind } from '../../actions/kind.ts';
import { isClaim, objectWords } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import type { Slot } from '../../plan/plan.ts';
import { listAppliedShell, managerOf, patientShell } from '../../shell/addon-shell.ts';
import { fieldLines, kubectl } from '../../shell/kubectl.ts';
import { command, quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { EVERY_CAUSE, coreRef, MANY } from '../../facts/writes/api-write.ts';
import { deletion, deletionAt } from '../../actions/writes/script-writes.ts';
import type { ScriptWrite } from '../../actions/effects.ts';

export const addonAdvice = (addon: string): string =>
  `check the files and values of the add-on ${addon}, and what its pods need`;

export interface OfAddon {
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
  /** They belong to a release, and Helm applies them again. */
  readonly isForHelm?: true;
}

/** Deletes one object, unless another one has taken its name since the plan. It never removes finalizers. */
export interface AddonObjectAbsentAction extends OfAddon {
  readonly kind: 'addon-object-absent';
  readonly object: ObjectRef;
  /** In the API. */
  readonly path: string;
  readonly uid: string;
  /**
   * The object stays if the step has applied it. A chart that asks the cluster can have other
   * objects than the plan saw.
   */
  readonly unlessApplied: boolean;
  /**
   * Only for a claim that is made again: the add-on's own Pod objects in its namespace.
   * A claim stays while pods mount it, so the action deletes those.
   */
  readonly ownPods?: readonly string[];
  /** Only for a workload whose successor adopts its pods. */
  readonly keepsPods?: true;
}

const applyWords = ({ addon, forces, isForHelm }: AddonObjectsAction): readonly string[] => [
  'apply',
  '--server-side',
  ...(forces ? ['--force-conflicts'] : []),
  `--field-manager=${isForHelm === true ? 'helm' : managerOf(addon)}`,
  '-f',
];

export const addonObjectsKind: MeansKind<AddonObjectsAction> = {
  words: ({ objects }) => `apply ${objects.shown}`,
  effects: {
    untriedWrites: 'add-ons have dry runs of their own',
    cures: () => EVERY_CAUSE,
  },
  details: (action) => ({ command: kubectl(...applyWords(action), '-') }),
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: 2 * deadlineSeconds }),
  advice: ({ addon }) => addonAdvice(addon),
  script: (action) => {
    const { namespace, deadlineSeconds, objects, crds } = action;
    const established = kubectl(
      'wait',
      '--for=condition=Established',
      timeFlag('--timeout', deadlineSeconds),
      ...crds.map((name) => `crd/${name}`),
    );
    const lines = [
      patientShell(namespace, deadlineSeconds),
      `patiently ${kubectl(...applyWords(action))} ${inputWords(objects)}`,
      // kubectl fails while a new CRD has no conditions at all.
      ...(crds.length === 0
        ? []
        : [
            `established() { ${established} > /dev/null 2>&1; }`,
            `kw_until ${deadlineSeconds} 'the API server to serve the new kinds' established`,
          ]),
      ...(action.isForHelm === true ? [] : [`ln -f ${inputWords(objects)} "$KW_IN/applied.${inputName(objects)}"`]),
    ];
    return { shell: lines.join('\n'), inputs: [objects] };
  },
};

const userDeletion = ({ namespace = 'default' }: ObjectRef): ScriptWrite =>
  deletion(
    {
      scope: ['-n', namespace],
      words: [{ shell: '"pod/$pod"' }],
      tried: [{ object: coreRef('Pod', `${namespace}/${MANY}`), isRough: true }],
    },
    '--ignore-not-found',
    '--wait=false',
  );

const objectDeletion = ({ object, path, uid, keepsPods }: AddonObjectAbsentAction): ScriptWrite =>
  deletionAt(path, object, {
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    propagationPolicy: keepsPods === true ? 'Orphan' : 'Background',
    preconditions: { uid },
  });

/**
 * Shell function `is_freed`. It deletes the pods that mount a claim, whose successors then wait for the new one. Before
 * that, the script fails for a running pod that nothing would make again,
 * because the deletion of a claim cannot be undone.
 */
function freeingShell(claim: ObjectRef, ownPods: readonly string[]): string {
  const { name, namespace = 'default' } = claim;
  const columns = fieldLines(
    '.metadata.name',
    '.status.phase',
    '.metadata.ownerReferences[*].kind',
    '.spec.volumes[*].persistentVolumeClaim.claimName',
  );
  const lost = command(
    'printf',
    'Pod %s/%s mounts %s, and nothing would make that pod again. Delete it, and apply again\\n',
    namespace,
    { shell: '"$pod"' },
    objectWords(claim),
  );
  return `each_user() {
  ${kubectl('-n', namespace, 'get', 'pods', '--field-selector=spec.nodeName!=', '-o', columns)} \
> "$KW_IN/pods" || return
  while IFS='|' read -r pod phase owner claims; do \
case " $claims " in *${quote(` ${name} `)}*) "$1" || return ;; esac; done < "$KW_IN/pods"
}
may_go() { case "$owner|$phase|$pod" in \
${["?*'|'*'|'*", "'|Succeeded|'*", "'|Failed|'*", ...ownPods.map((pod) => `*${quote(`|${pod}`)}`)].join(' | ')}) ;; \
*) ${lost}; return 1 ;; esac; }
end_pod() { ${userDeletion(claim).command} > /dev/null; }
is_freed() { is_gone || { each_user end_pod; return 1; }; }
each_user may_go || exit 1`;
}

export const addonObjectAbsentKind: MeansKind<AddonObjectAbsentAction> = {
  words: ({ object, ownPods, keepsPods }) =>
    `delete ${objectWords(object)}${ownPods === undefined ? '' : ' and the pods that mount it'}` +
    (keepsPods === true ? ' without its pods' : ''),
  effects: {
    writes: (action) => [objectDeletion(action), ...(action.ownPods ? [userDeletion(action.object)] : [])],
    cures: () => EVERY_CAUSE,
  },
  details: ({ path, uid }) => ({ command: `${kubectl('delete', '--raw', path)}   # only with the UID ${uid}` }),
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  script: (action) => {
    const { namespace, object, path, uid, unlessApplied, ownPods, deadlineSeconds } = action;
    const why = isClaim(object) ? 'It stays while a pod mounts it' : 'Its finalizers need their controller';
    const lines = [
      ...(unlessApplied
        ? [
            listAppliedShell(namespace),
            'list_applied',
            `! ${command('grep', '-qF', '--', uid)} "$KW_IN/listing" || exit 0`,
          ]
        : []),
      ...(ownPods === undefined ? [] : [freeingShell(object, ownPods)]),
      `answer=$(${objectDeletion(action).command} 2>&1) ||`,
      `  case $answer in *'(NotFound)'* | *'(Conflict)'*) ;; *) printf '%s\\n' "$answer"; exit 1 ;; esac`,
      `case $answer in *'"status":"Success"'*) exit 0 ;; esac`,
      `is_gone() { if now=$(${kubectl('get', '--raw', path)} 2>&1); then case $now in ` +
        `*${quote(`"uid":"${uid}"`)}*) false ;; esac; else case $now in *'(NotFound)'*) ;; *) false ;; esac; fi; }`,
      `kw_pause=1 kw_until ${deadlineSeconds} ${quote(`the end of ${objectWords(object)}. ${why}`)} ` +
        (ownPods === undefined ? 'is_gone' : 'is_freed'),
    ];
    return { shell: lines.join('\n') };
  },
};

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
  effects: {
    untriedWrites: 'add-ons have dry runs of their own',
    cures: () => EVERY_CAUSE,
  },
  details: ({ objects }) => ({ command: `${PATCH}   # ${objects.map(objectWords).join(', ')}` }),
  lasts: ({ deadlineSeconds, objects }) => ({ mostSeconds: deadlineSeconds + objects.length }),
  advice: ({ addon }) => addonAdvice(addon),
  script: ({ namespace, deadlineSeconds, patches }) => ({
    shell: `${patientShell(namespace, deadlineSeconds)}
split -l 1 -a 5 ${inputWords(patches)} "$KW_IN/patch."
for patch in "$KW_IN"/patch.*; do patiently ${PATCH} -f "$patch" --patch-file "$patch"; done`,
    inputs: [patches],
  }),
};
