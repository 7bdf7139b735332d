import { parseDocument } from 'yaml';
import type { ControlPlaneFileKey } from '../../../../model/control-plane-files.ts';
import { isDictionary, isList, isTrue, isUnknown, textOf, type Value } from '../ansible/variable.ts';
import { plainOf, whyUnwritable, type Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';

const FILES = ['spec', 'controlPlane', 'files'];
const API_SERVER_CONFIG = 'apiserver.config.k8s.io/v1';
const AUDIT_FLAGS = {
  'audit-log-maxage': 'audit_log_maxage',
  'audit-log-maxbackup': 'audit_log_maxbackups',
  'audit-log-maxsize': 'audit_log_maxsize',
};

const isOn = (first: Machine, name: string): boolean => isTrue(first.peek(name)) && first.take(name) !== undefined;

/** Writes the files that Kubespray makes from variables. Each has one line, as JSON. */
export function draftFiles(draft: Draft, first: Machine): void {
  if (isTrue(first.peek('kube_oidc_auth'))) draftOidcCa(draft, first);
  if (isOn(first, 'kubernetes_audit')) draftAudit(draft, first);
  if (isOn(first, 'kube_apiserver_use_authorization_config_file')) {
    const authorizers = first.take('kube_apiserver_authorization_config_authorizers');
    draftFile(draft, 'authorization', [authorizers], () => ({
      apiVersion: API_SERVER_CONFIG,
      kind: 'AuthorizationConfiguration',
      authorizers: valueOf(authorizers),
    }));
  }
  draftAdmission(draft, first);
  const scheduler = ['profiles', 'extenders', 'config_extra_opts']
    .map((name) => first.take(`kube_scheduler_${name}`))
    .map((found) => (found && isEmpty(found.value) ? undefined : found));
  const [profiles, extenders, others] = scheduler.map(valueOf);
  draftFile(draft, 'scheduler', scheduler, () => ({
    apiVersion: 'kubescheduler.config.k8s.io/v1',
    kind: 'KubeSchedulerConfiguration',
    profiles,
    extenders,
    ...(others as object),
  }));
}

const valueOf = (found: Found | undefined): unknown => found && plainOf(found.value);
const isEmpty = (value: Value): boolean =>
  (isList(value) && value.length === 0) || (isDictionary(value) && value.size === 0);

/** A file is written whole or not at all. */
function draftFile(
  draft: Draft,
  key: ControlPlaneFileKey,
  variables: readonly (Found | undefined)[],
  document: () => object,
): void {
  const given = variables.filter((found) => found !== undefined);
  const why = given.map(({ value }) => whyUnwritable(value)).find((reason) => reason !== undefined);
  if (why !== undefined) for (const found of given) draft.leave(found, why);
  else if (given[0] !== undefined)
    draft.set([...FILES, key, 'content'], { ...given[0], value: JSON.stringify(document()) });
}

/** The CA is a file on the control planes, or has several lines. */
function draftOidcCa(draft: Draft, first: Machine): void {
  if (first.take('kube_oidc_ca_file', 'kube_oidc_ca_cert') === undefined) return;
  draft.ask(
    [...FILES, 'oidcCA'],
    'Copy the CA of the identity provider from a control plane ' +
      '(kube_oidc_ca_file) to your workstation, and write its path',
  );
}

function draftAudit(draft: Draft, first: Machine): void {
  for (const [flag, name] of Object.entries(AUDIT_FLAGS))
    draft.set(['spec', 'controlPlane', 'apiServer', 'extraArgs', flag], first.take(name));
  const found = first.take('audit_policy_custom_rules');
  if (found === undefined) return;
  const parsed = parseDocument(textOf(found.value) ?? '');
  const rules: unknown = parsed.errors.length === 0 && !/[&*]\w/.test(String(parsed)) ? parsed.toJS() : undefined;
  if (!Array.isArray(rules))
    return draft.leave(found, isUnknown(found.value) ? found.value.unknown : 'it is not a text with a list of rules');
  draft.set([...FILES, 'auditPolicy', 'content'], {
    ...found,
    value: JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules }),
  });
}

interface AdmissionPlugin {
  readonly name: string;
  readonly configuration: object;
  readonly used: readonly (Found | undefined)[];
}

function draftAdmission(draft: Draft, first: Machine): void {
  const enabled = first.peek('kube_apiserver_enable_admission_plugins');
  const limits = isList(enabled) && enabled.includes('EventRateLimit') ? [eventRateLimitOf(first)] : [];
  const plugins = [...limits, ...(isTrue(first.peek('kube_pod_security_use_default')) ? [podSecurityOf(first)] : [])];
  const before = draft.settings.length;
  const document = {
    apiVersion: API_SERVER_CONFIG,
    kind: 'AdmissionConfiguration',
    plugins: plugins.map(({ name, configuration }) => ({ name, configuration })),
  };
  draftFile(
    draft,
    'admission',
    plugins.flatMap(({ used }) => used),
    () => document,
  );
  if (limits.length > 0 && draft.settings.length === before)
    draft.ask([...FILES, 'admission'], 'The plugin EventRateLimit needs an AdmissionConfiguration with its limits');
}

function eventRateLimitOf(first: Machine): AdmissionPlugin {
  const found = first.take('kube_apiserver_admission_event_rate_limits') ?? {
    value: { unknown: 'the same file needs the limits of EventRateLimit, which are missing' },
  };
  const entries = isDictionary(found.value)
    ? [...found.value.values()].map(({ value }) => value).filter(isDictionary)
    : [];
  const limits = entries.map((limit) => {
    const [qps, burst, cacheSize] = ['qps', 'burst', 'cache_size'].map((key) =>
      limit.has(key) ? Number(textOf(limit.get(key)?.value)) : undefined,
    );
    return { type: textOf(limit.get('type')?.value), qps, burst, cacheSize };
  });
  return {
    name: 'EventRateLimit',
    configuration: { apiVersion: 'eventratelimit.admission.k8s.io/v1alpha1', kind: 'Configuration', limits },
    used: [found],
  };
}

/** The defaults are those of Kubespray. */
function podSecurityOf(first: Machine): AdmissionPlugin {
  const used: (Found | undefined)[] = [first.take('kube_pod_security_use_default')];
  const setting = (name: string, otherwise: unknown): unknown => {
    used.push(first.take(`kube_pod_security_${name}`));
    return valueOf(used.at(-1)) ?? otherwise;
  };
  const levels = Object.entries({ enforce: 'baseline', audit: 'restricted', warn: 'restricted' }).flatMap(
    ([mode, level]) => [
      [mode, setting(`default_${mode}`, level)] as const,
      [`${mode}-version`, setting(`default_${mode}_version`, 'latest')] as const,
    ],
  );
  const exemptions = {
    usernames: setting('exemptions_usernames', []),
    runtimeClasses: setting('exemptions_runtime_class_names', []),
    namespaces: setting('exemptions_namespaces', ['kube-system']),
  };
  const configuration = {
    apiVersion: 'pod-security.admission.config.k8s.io/v1',
    kind: 'PodSecurityConfiguration',
    defaults: Object.fromEntries(levels),
    exemptions,
  };
  return { name: 'PodSecurity', configuration, used };
}
