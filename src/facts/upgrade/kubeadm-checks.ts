import { known, unknown, type Fact } from '../../plan/fact.ts';
import { OWN_API_SERVER, kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';
import { linesOf } from '../observe/sections.ts';
import { sectionAnswer, type ScriptSection } from '../section-script.ts';

/**
 * The checks with which `kubeadm upgrade` judges a node.
 * Its check for root and its pull of images cannot fail in a step.
 */
export const CHECKS_OF_NODE = ['SystemVerification', 'ContainerRuntimeVersion'] as const;

/**
 * A check of `kubeadm upgrade`, by its name in `ignorePreflightErrors` (kubeadm cmd/phases/upgrade/apply/preflight.go).
 */
export type KubeadmCheck =
  | (typeof CHECKS_OF_NODE)[number]
  | 'CoreDNSUnsupportedPlugins'
  | 'CoreDNSMigration'
  | 'CreateJob'
  | 'ControlPlaneNodesReady';

export interface FailedCheck {
  readonly check: KubeadmCheck;
  /** Absent for a check of the whole cluster. */
  readonly node?: string;
  readonly why: string;
}

const CHECK_SECONDS = 40;
const LONGEST = 400;

const CONFIGURATION = {
  apiVersion: 'kubeadm.k8s.io/v1beta4',
  kind: 'UpgradeConfiguration',
  node: { imagePullPolicy: 'Never' },
};

/**
 * Lets the installed kubeadm check the node for the next minor version.
 * That of 1.31 takes no configuration for this phase, so it is not asked.
 */
export const NODE_CHECKS: ScriptSection = {
  name: 'kubeadm',
  shell: `${command('printf', '%s', JSON.stringify(CONFIGURATION))} > "$d/upgrade.yaml"
timeout ${limit(CHECK_SECONDS)} env -i PATH="$PATH" HOME=/root LC_ALL=C kubeadm upgrade node phase preflight \
--config "$d/upgrade.yaml" > "$d/checks" 2>&1 && exit 0
grep -qxF 'unknown flag: --config' "$d/checks" && exit 0
grep -F '[ERROR ' "$d/checks" || { tail -n 2 "$d/checks" | head -n 1 >&2; exit 1; }`,
};

const NAME = 'upgrade-health-check';
/**
 * The pod of kubeadm's check `CreateJob` (phases/upgrade/health.go). Policies judge the name of its image, not its tag.
 */
const POD = {
  restartPolicy: 'Never',
  securityContext: { runAsUser: 999, runAsGroup: 999, runAsNonRoot: true },
  tolerations: [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }],
  containers: [{ name: NAME, image: 'registry.k8s.io/pause:3.10', args: ['-v'] }],
};
const metadata = { generateName: `${NAME}-`, namespace: 'kube-system' };
const OBJECTS = [
  { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { backoffLimit: 0, template: { spec: POD } } },
  { apiVersion: 'v1', kind: 'Pod', metadata, spec: POD },
];

/** Asks whether the API server would admit kubeadm's Job and its pod. It stores neither. */
export const JOB_CHECK: ScriptSection = {
  name: 'job',
  shell: `${OWN_API_SERVER}
${command('printf', '%s\\n', ...OBJECTS.map((object) => JSON.stringify(object)))} |
  \
${kubectl(timeFlag('--request-timeout', CHECK_SECONDS), 'create', '--dry-run=server', '--validate=false', '-f', '-')} \
> /dev/null 2> "$d/rejection" && exit 0
grep -m 1 -A 5 -E '^(Error from server|The .* is invalid)' "$d/rejection" || { cat "$d/rejection" >&2; exit 1; }`,
};

/** The checks that fail on this node. Unknown if kubeadm or the API server gave no answer. */
export function parseKubeadmChecks(sections: ReadonlyMap<string, string>): Fact<readonly FailedCheck[]> {
  const [node, job] = [sectionAnswer(sections, NODE_CHECKS.name), sectionAnswer(sections, JOB_CHECK.name)];
  const ofNode = linesOf(node?.output ?? '').flatMap((line) => {
    const [, name, why = ''] = /\[ERROR (\w+)\]: (.*)/.exec(line) ?? [];
    return CHECKS_OF_NODE.filter((check) => check === name).map((check) => ({ check, why: why.slice(0, LONGEST) }));
  });
  const rejection = (job?.output ?? '').replaceAll(/\s+/g, ' ').trim().slice(0, LONGEST);
  const failed: readonly FailedCheck[] = [
    ...ofNode,
    ...(rejection === '' ? [] : [{ check: 'CreateJob', why: `the API server rejects its pod: ${rejection}` } as const]),
  ];
  const silent = [node, job].find((answer) => answer !== undefined && answer.exitCode !== 0);
  return silent === undefined || failed.length > 0 ? known(failed) : unknown(silent.complaint || 'no answer');
}
