import { OWN_CONFIG_MAP } from '../../facts/adoption/adoption-state.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { RUN_LOCK } from '../../shell/remote-paths.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import type { MeansKind } from '../kind.ts';

/** Records who applies these settings, and when. The host knows both, so the plan is the same for everybody. */
export interface AuthorsRecordedAction {
  readonly kind: 'authors-recorded';
  /** See `authorEntry`. */
  readonly entries: readonly string[];
}

const [NAMESPACE = '', NAME = ''] = OWN_CONFIG_MAP.split('/');
const PATCH = kubectl('-n', NAMESPACE, 'patch', 'configmap', NAME, '--type=merge');
const RECORDED_SECONDS = 30;

export const authorsRecordedKind: MeansKind<AuthorsRecordedAction> = {
  words: () => `write your user name, your workstation's name and the time to ConfigMap ${OWN_CONFIG_MAP}`,
  details: () => ({}),
  probes: () => [],
  script: ({ entries }) => {
    const patch = JSON.stringify({ data: Object.fromEntries(entries.map((entry) => [entry, '@AUTHOR@'])) });
    return {
      shell: `who=$(sed -n 's/.*"owner":"\\([^"]*\\) pid .*/\\1/p' ${RUN_LOCK} | tr -c 'A-Za-z0-9.@\\n-' _)
printf %s ${quote(patch)} | sed "s/@AUTHOR@/$(date -u +%Y-%m-%dT%H:%M:%SZ) $who/g" > "$KW_IN/authors"
record() { ${PATCH} --patch-file "$KW_IN/authors"; }
kw_pause=2 kw_until ${RECORDED_SECONDS} 'the API' record \
|| echo ${quote(`${OWN_WARNING}later plans cannot say who applied these settings`)}`,
      inputs: [],
    };
  },
};
