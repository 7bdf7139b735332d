import { deleting } from '../../actions/deleting.ts';
import { inputWords, type MeansKind } from '../../actions/kind.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import type { Slot } from '../../plan/plan.ts';
import { HELM_SHELL, patientShell, REVISION_LABEL, SECRETS_LABEL } from '../../shell/addon-shell.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { command, quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { addonAdvice } from './addon-objects.ts';
import { uninstallGuardShell, upgradeGuardShell, type Guarded } from './helm-guard-shell.ts';
import { EVERY_CAUSE } from '../../facts/writes/api-write.ts';

interface OfRelease extends Guarded {
  readonly deadlineSeconds: number;
}

/** Installs or upgrades a release with Helm. After a failure, it neither rolls back nor uninstalls. */
export interface HelmReleaseAction extends OfRelease, UpgradeSettings {
  readonly kind: 'helm-release';
  readonly chart: Slot<'bytes'>;
  readonly values: Slot<'bytes'>;
  readonly secretValues: Slot<'bytes'>;
  /** Helm may take objects that exist without the release, and a pending revision of somebody else may be dropped. */
  readonly takesOver: boolean;
  /** A kustomization that removes ignored fields from the objects. */
  readonly withoutIgnored?: string;
}

export interface HelmReleaseAbsentAction extends OfRelease {
  readonly kind: 'helm-release-absent';
  /** Names of CRDs that Helm deletes. Their resources go first, while their controller still runs. */
  readonly crds: readonly string[];
  /** Absent if the chart has no delete hooks. `jobs`: the Jobs and pods among them. */
  readonly hooks?: { readonly run: boolean; readonly jobs: readonly ObjectRef[] };
}

/**
 * Shell function `recover`. It deletes the records that would stop Helm, and sets `$next` to the number of the next
 * revision. The objects stay, and Helm finds them by their annotations.
 * A release that never worked starts again as an installation, so that its hooks for an installation run.
 */
function recoverShell({ release, namespace, takesOver }: HelmReleaseAction): string {
  const selector = `owner=helm,name=${release}`;
  const columns =
    'jsonpath={range .items[*].metadata.labels}{.version} {.status} ' +
    String.raw`{.${REVISION_LABEL.replaceAll('.', String.raw`\.`)}}{"\n"}{end}`;
  const drop = (more: string): string =>
    `${deleting(kubectl('-n', namespace, 'delete', 'secrets', '-l'))} ${quote(selector)}${more} || return`;
  const onPending = takesOver
    ? ':'
    : `[ "$1" = "\${3:-}" ] || { echo "somebody else has begun revision $1 since the plan" >&2; return 1; }`;
  return `recover() {
  all=$(${kubectl('-n', namespace, 'get', 'secrets', '-l', selector, '-o', columns)}) || return
  set -- $(printf '%s\\n' "$all" | sort -n | tail -n 1); next=1
  [ $# -gt 0 ] || return 0
  case $2 in pending-*) ${onPending} ;; esac
  case "$2 $all" in
    uninstall*) ${drop('')} ;;
    pending-*deployed* | pending-*superseded*) ${drop('",version=$1"')}
      next=$(printf '%s\\n' "$all" | sort -n | tail -n 2 | { read -r before _; echo $((before + 1)); }) ;;
    *deployed* | *superseded*) next=$(($1 + 1)) ;;
    *) ${drop('')} ;;
  esac
}`;
}

/** After `recover`: the revision that Helm compares with. That is the last deployed one, or else the last one. */
const BASE_REVISION = String.raw`$(printf '%s\n' "$all" | sort -n |
  awk -v last=$((next - 1)) '$2 == "deployed" && $1 <= last { found = $1 } END { print (found ? found : last) }')`;

/** Helm 4 takes a post-renderer only as a plugin. */
function pluginShell(kustomization: string): string {
  const platformCommand = [{ command: 'sh', args: ['${HELM_PLUGIN_DIR}/run'] }];
  const plugin = {
    apiVersion: 'v1',
    type: 'postrenderer/v1',
    name: 'ignore',
    version: '1.0.0',
    runtime: 'subprocess',
    runtimeConfig: { platformCommand },
  };
  const files = {
    'plugin.yaml': JSON.stringify(plugin),
    'kustomization.yaml': kustomization,
    run: 'cd "${0%/*}" && cat > all.yaml && exec kubectl kustomize .',
  };
  return [
    'mkdir -p "$KW_IN/plugins/ignore"',
    ...Object.entries(files).map(
      ([name, text]) => `${command('printf', '%s\\n', text)} > "$KW_IN/plugins/ignore/${name}"`,
    ),
  ].join('\n');
}

export const helmReleaseKind: MeansKind<HelmReleaseAction> = {
  words: ({ release, namespace }) => `install or upgrade the release ${namespace}/${release}`,
  effects: {
    untriedWrites: 'add-ons have dry runs of their own',
    cures: () => EVERY_CAUSE,
  },
  details: (action) => ({
    command: command('helm', 'upgrade', '--install', action.release, 'CHART', ...upgradeFlags(action)),
  }),
  advice: ({ release }) => addonAdvice(release),
  // Hooks before, the objects and hooks after each have the limit.
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: 3 * deadlineSeconds }),
  script: (action) => {
    const { release, namespace, chart, values, secretValues, takesOver, withoutIgnored, deadlineSeconds } = action;
    const flags = [
      ...upgradeFlags(action),
      ...(takesOver ? ['--take-ownership'] : []),
      ...(withoutIgnored === undefined ? [] : ['--post-renderer=ignore']),
      timeFlag('--timeout', deadlineSeconds),
    ];
    const labels = `"${REVISION_LABEL}=$next,${SECRETS_LABEL}=$(kw_sha ${inputWords(secretValues)} | cut -c 1-32)"`;
    const lines = [
      HELM_SHELL,
      patientShell(namespace, deadlineSeconds),
      recoverShell(action),
      upgradeGuardShell(action),
      ...(withoutIgnored === undefined ? [] : [pluginShell(withoutIgnored)]),
      `ln -f ${inputWords(chart)} "$KW_IN/chart.tgz"`,
      `release() { ${command('helm', 'upgrade', '--install', release)} "$KW_IN/chart.tgz" ${command(...flags)} ` +
        `--labels ${labels} -f ${inputWords(values)} -f ${inputWords(secretValues)} "$@"; }`,
      `upgrade() { recover && keeps_to_plan "${BASE_REVISION}" release && release; }`,
      'patiently upgrade',
      `${command('helm', 'get', 'manifest', release, `--namespace=${namespace}`)} > "$KW_IN/applied.release"`,
    ];
    return { shell: lines.join('\n'), inputs: [chart, values, secretValues] };
  },
};

function uninstallWords({ release, namespace, hooks }: HelmReleaseAbsentAction): readonly string[] {
  return [
    'helm',
    'uninstall',
    release,
    `--namespace=${namespace}`,
    '--ignore-not-found',
    '--wait',
    ...(hooks?.run === false ? ['--no-hooks'] : []),
  ];
}

const HOOK_STATE =
  String.raw`jsonpath={.metadata.annotations.helm\.sh/hook}|` +
  '{.status.phase}{.status.conditions[?(@.type=="Failed")].status}';

/**
 * Helm may take a failed Job of an earlier try for the result of this one.
 * If the hooks are skipped, no Job of them may start later either.
 */
function oldJobShell({ kind, name, namespace = 'default' }: ObjectRef, runsHooks: boolean): string {
  const of = (verb: string, ...words: readonly string[]): string =>
    kubectl(`--namespace=${namespace}`, verb, `${kind.toLowerCase()}/${name}`, '--ignore-not-found', ...words);
  return (
    `state=$(${of('get', '-o', HOOK_STATE)})\n` +
    `case $state in ${runsHooks ? "?*'|Failed' | ?*'|True'" : "?*'|'*"}) ${deleting(of('delete'))} ;; esac`
  );
}

export const helmReleaseAbsentKind: MeansKind<HelmReleaseAbsentAction> = {
  words: ({ release, namespace, hooks }) =>
    `uninstall the release ${namespace}/${release}${hooks?.run === false ? ' without its hooks' : ''}`,
  effects: {
    untriedWrites: 'add-ons have dry runs of their own',
    cures: () => EVERY_CAUSE,
  },
  details: (action) => ({ command: command(...uninstallWords(action)) }),
  lasts: ({ deadlineSeconds, crds }) => ({ mostSeconds: (crds.length === 0 ? 3 : 4) * deadlineSeconds }),
  script: (action) => {
    const { release, namespace, crds, hooks, deadlineSeconds } = action;
    const timeout = timeFlag('--timeout', deadlineSeconds);
    const emptied =
      crds.length === 0 ? [] : [`patiently ${kubectl('delete', crds.join(','), '--all', '--all-namespaces', timeout)}`];
    const oldJobs = hooks?.jobs.map((job) => oldJobShell(job, hooks.run)) ?? [];
    const way = command(
      'printf',
      '%s\\n',
      `if a delete hook cannot succeed, apply again with --allow skip-hooks=${release}`,
    );
    const uninstall =
      `patiently ${command(...uninstallWords(action), timeout)}` +
      (hooks?.run === true ? ` || { ${way}; exit 1; }` : '');
    return {
      shell: [
        HELM_SHELL,
        patientShell(namespace, deadlineSeconds),
        uninstallGuardShell(action),
        ...oldJobs,
        ...emptied,
        uninstall,
      ].join('\n'),
    };
  },
};

export interface UpgradeSettings {
  readonly namespace: string;
  /** Only for hooks that run after the objects. `addon-ready` decides whether the add-on is ready. */
  readonly waits: boolean;
  readonly isClientSide?: true;
  /** Only if the plan has named fields that others own. */
  readonly forces: boolean;
}

/** Each revision is a Secret of up to 1 MiB. */
const KEPT_REVISIONS = 5;

function upgradeFlags({ namespace, waits, forces, isClientSide }: UpgradeSettings): readonly string[] {
  return [
    `--namespace=${namespace}`,
    `--server-side=${isClientSide !== true}`,
    '--skip-crds',
    '--reset-values',
    `--history-max=${KEPT_REVISIONS}`,
    ...(waits ? ['--wait'] : []),
    ...(forces && isClientSide !== true ? ['--force-conflicts'] : []),
  ];
}
