import { fileKey } from '../../../facts/keys.ts';
import type { TextRef } from '../../../plan/plan.ts';
import { ADOPTION_DIR, ADOPTION_RECORD } from '../../../shell/adoption-paths.ts';
import { command } from '../../../shell/quote.ts';
import { LEDGER } from '../../../shell/remote-paths.ts';
import { inputWords, type Kind } from '../../../actions/kind.ts';
import { withFile } from '../../../actions/predict.ts';

/** A node that has recorded its layout, so that its adoption can be undone. */
export interface AdoptionBegunAction {
  readonly kind: 'adoption-begun';
  readonly record: TextRef;
  /** Manifests of static pods, of which the node keeps copies. */
  readonly manifests: readonly string[];
}

/**
 * It becomes the real directory with one rename.
 * After a power cut, it may have the earlier ledger already, so it is never emptied.
 */
const DRAFT = `${ADOPTION_DIR}.new`;

export const adoptionBegunKind: Kind<AdoptionBegunAction> = {
  words: () => `record the old layout in ${ADOPTION_DIR}`,
  details: ({ record }) => ({ file: { path: ADOPTION_RECORD, mode: '600', owner: 'root:root', content: [record] } }),
  probes: () => [{ probe: 'file', path: ADOPTION_RECORD, text: true }],
  progress: (_action, reading) => {
    const fact = reading.read(fileKey(ADOPTION_RECORD));
    if (fact.state !== 'known') return 'unknown';
    return fact.value.type === 'absent' ? 'absent' : 'done';
  },
  script: ({ record, manifests }) => ({
    shell: [
      `[ ! -e ${ADOPTION_RECORD} ] || exit 0`,
      `umask 077; mkdir -p ${DRAFT}`,
      ...manifests.map((path) => command('cp', '-p', '--', path, `${DRAFT}/`)),
      `cat ${inputWords([record])} > ${DRAFT}/record.json`,
      `[ ! -e ${LEDGER} ] || mv -f ${LEDGER} ${DRAFT}/ledger.jsonl`,
      `sync ${DRAFT}/*; mv -T ${DRAFT} ${ADOPTION_DIR}`,
    ].join('\n'),
    inputs: [record],
  }),
  predict: ({ record }, view) =>
    withFile(view, ADOPTION_RECORD, {
      type: 'file',
      sha256: record.text,
      sizeBytes: 0,
      mode: '600',
      owner: 'root:root',
    }),
};
