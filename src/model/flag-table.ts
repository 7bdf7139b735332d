import { clusterScoped } from './cluster-scoped.ts';
import type { ComponentArg } from './cluster.ts';
import { flagsOfHelp, speaksOfOneMachine } from './flag-help.ts';
import type { FlagRule, FlagRules, FlagScope } from './flag-rule.ts';
import { kubeControllerManagerFlags, kubeSchedulerFlags } from './flag-table-controllers.ts';
import { etcdFlags } from './flag-table-etcd.ts';
import { kubeApiserverFlags } from './flag-table-kube-apiserver.ts';
import { kubeProxyConfigurationFields } from './flag-table-kube-proxy-configuration.ts';
import { kubeletConfigurationFields } from './flag-table-kubelet-configuration.ts';
import { JUDGED_KUBELET_FIELDS, kubeletFlags } from './flag-table-kubelet.ts';
import type { ClusterScoped } from './scope.ts';

const flags = {
  'kube-apiserver': kubeApiserverFlags,
  'kube-controller-manager': kubeControllerManagerFlags,
  'kube-scheduler': kubeSchedulerFlags,
  etcd: etcdFlags,
  kubelet: kubeletFlags,
} as const satisfies Record<string, FlagRules>;

const fields = {
  KubeletConfiguration: kubeletConfigurationFields,
  KubeProxyConfiguration: kubeProxyConfigurationFields,
} as const satisfies Record<string, FlagRules>;

/** A program whose flags the table classifies. kube-proxy is not among them: it has only a configuration. */
export type ClassifiedComponent = keyof typeof flags;
/** A configuration that all nodes share and whose fields the table classifies. */
export type ConfigurationKind = keyof typeof fields;

/** The table's rule for one flag or field. */
export interface Classification extends FlagRule {
  /** The component's own spelling. */
  readonly name: string;
  /** False if the table has no rule for it. It then belongs to the cluster. */
  readonly listed: boolean;
}

const BY_DEFAULT: FlagRule = {
  scope: 'cluster',
  reason: 'its name and help mention no address, host, path or identity',
};

/**
 * The name as the component reads it: without leading dashes, and with `-` for `_` (Kubernetes
 * configures Go's pflag that way).
 */
export function flagName(written: string): string {
  return written.trim().replace(/^-+/, '').replaceAll('_', '-').toLowerCase();
}

/** The rule for a flag, in any spelling that the component accepts. */
export function classifyFlag(component: ClassifiedComponent, written: string): Classification {
  const name = flagName(written);
  return { name, ...ruleOf(flags[component], name) };
}

/** Whether `adopt` writes this flag of a kubelet into `kubelet.extraArgs`. Its report would show a password. */
export function isAdoptedKubeletFlag(name: string): boolean {
  const { scope, isFixed, setFrom } = classifyFlag('kubelet', name);
  const isFree = scope !== 'managed' && isFixed !== true && setFrom === undefined;
  return isFree && !JUDGED_KUBELET_FIELDS.has(name) && !/^cloud-provider$|password/.test(name);
}

/** The rule for a field, such as `authentication.anonymous`. The rule of a field also holds for all fields below it. */
export function classifyField(kind: ConfigurationKind, path: string): Classification {
  const parts = path.split('.');
  const above = parts.map((_, index) => parts.slice(0, parts.length - index).join('.'));
  const listed = above.map((candidate) => ruleOf(fields[kind], candidate)).find((rule) => rule.listed);
  return { name: path, ...(listed ?? { ...BY_DEFAULT, listed: false }) };
}

/** The rule for one value of a shared setting. A value that fits every node belongs to the cluster. */
export function withValue(classification: Classification, value: unknown): Classification {
  return classification.fitsAll?.(value) === true ? { ...classification, scope: 'cluster' } : classification;
}

/** Flags of a program that may belong to one node but have no rule. A test expects none. */
export function unclassified(component: ClassifiedComponent, helpText: string): readonly string[] {
  return flagsOfHelp(helpText)
    .filter((flag) => !classifyFlag(component, flag.name).listed && speaksOfOneMachine(flag))
    .map(({ name }) => name);
}

/** Names that the table lists for a program. They show which flags a new release has removed. */
export function listedFlags(component: ClassifiedComponent): readonly string[] {
  return Object.keys(flags[component]);
}

/** Fields that the table lists for a configuration. */
export function listedFields(kind: ConfigurationKind): readonly string[] {
  return Object.keys(fields[kind]);
}

function ruleOf(rules: FlagRules, name: string): FlagRule & { readonly listed: boolean } {
  const rule = Object.hasOwn(rules, name) ? rules[name] : undefined;
  return rule === undefined ? { ...BY_DEFAULT, listed: false } : { ...rule, listed: true };
}

/** A flag that may not enter shared state, and why. */
export interface RefusedArg {
  readonly arg: ComponentArg<string>;
  readonly classification: Classification & { readonly scope: Exclude<FlagScope, 'cluster'> };
}

export interface SortedArgs {
  readonly passed: readonly ComponentArg<ClusterScoped<string>>[];
  readonly refused: readonly RefusedArg[];
}

/**
 * Checks flags before they enter shared state. The cluster's own flags become `ClusterScoped`.
 * All others are returned as refused.
 */
export function sharedArgs(component: ClassifiedComponent, args: readonly ComponentArg<string>[]): SortedArgs {
  const passed: ComponentArg<ClusterScoped<string>>[] = [];
  const refused: RefusedArg[] = [];
  for (const arg of args) {
    const { scope, ...classification } = withValue(classifyFlag(component, arg.name), arg.value);
    if (scope === 'cluster') passed.push({ name: clusterScoped(arg.name), value: clusterScoped(arg.value) });
    else refused.push({ arg, classification: { ...classification, scope } });
  }
  return { passed, refused };
}
