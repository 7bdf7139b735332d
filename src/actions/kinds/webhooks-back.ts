import { RESTORE_GATE, RESTORE_KEY } from '../../facts/restore-gate.ts';
import { fieldLines, kubectl } from '../../shell/kubectl.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';
import { TELL } from './node-pods-shell.ts';

/**
 * Waits until the webhooks of a restored cluster answer, and lets the pods of users start. Then the webhooks are as in
 * the backup, and the restore's gate is gone. Does nothing if the cluster has no gate.
 */
export interface WebhooksBackAction {
  readonly kind: 'webhooks-back';
  /** Names of webhooks without which the pods may start. */
  readonly allowed: readonly string[];
  /** How long the step still waits for these. */
  readonly graceSeconds?: number;
  readonly deadlineSeconds: number;
}

const STEADY_SECONDS = 10;
const POD_SECONDS = 40;
/** A large cluster creates 20 pods a second. */
const MOST_POD_SECONDS = 3600;

const WEBHOOK_FIELDS = [
  '{{$of}}',
  '{{.name}}',
  '{{.failurePolicy}}',
  '{{if .rules}}yes{{end}}',
  '{{range .matchConditions}} {{.name}} {{end}}',
  '{{with .clientConfig.service}}{{.namespace}}|{{.name}}|{{.port}}{{else}}||{{end}}',
  '{{with .clientConfig.caBundle}}{{.}}{{end}}',
  '{{with .clientConfig.url}}{{.}}{{end}}',
];
const WEBHOOK_LINES =
  '{{range .items}}{{$of := printf "%s/%s" .kind .metadata.name}}' +
  `{{range .webhooks}}${WEBHOOK_FIELDS.join('|')}{{println}}{{end}}{{end}}`;

/** The last two are the pods that a workload wants, and those that it has. No kind has both fields of a pair. */
const WORKLOAD_LINES = fieldLines(
  '.apiVersion',
  '.kind',
  '.metadata.namespace',
  '.metadata.name',
  '.spec.replicas}{.status.desiredNumberScheduled',
  '.status.replicas}{.status.currentNumberScheduled',
);

export const webhooksBackKind: MeansKind<WebhooksBackAction> = {
  words: ({ allowed }) =>
    'wait until the webhooks of the backup answer, then let their pods start' +
    (allowed.length === 0 ? '' : `, if necessary without ${allowed.join(', ')}`),
  effects: {
    admitsPods: true,
    untriedWrites: 'only repairs have the action',
  },
  details: () => ({ command: kubectl('delete', 'validatingadmissionpolicy', RESTORE_GATE) }),
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds + MOST_POD_SECONDS }),
  advice: () =>
    'repair the pods of that webhook, or add that flag to start the restored pods without its changes and checks',
  script: ({ allowed, graceSeconds = 0, deadlineSeconds }) => ({
    shell: shellFile('actions/kinds/webhooks-back.sh', {
      values: {
        RESTORE_GATE,
        RESTORE_KEY,
        STEADY_SECONDS,
        POD_SECONDS,
        WEBHOOK_LINES,
        WORKLOAD_LINES,
        ALLOWED_WEBHOOKS: ` ${allowed.join(' ')} `,
        GRACE_SECONDS: graceSeconds,
        WEBHOOK_SECONDS: deadlineSeconds,
      },
      shell: { TELL, KUBECTL: kubectl(timeFlag('--request-timeout', 60)) },
    }),
  }),
};
