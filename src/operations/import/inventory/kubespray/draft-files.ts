import { parseDocument } from 'yaml';
import type { ControlPlaneFileKey } from '../../../../model/control-plane-files.ts';
import { isDictionary, isUnknown, itemsIn, textOf } from '../ansible/variable.ts';
import { plainOf, whyUnwritable, withText, type Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';

const FILES = ['spec', 'controlPlane', 'files'];
const API_SERVER_CONFIG = 'apiserver.config.k8s.io/v1';
const AUDIT_FLAGS = {
  'audit-log-maxage': 'audit_log_maxage',
  'audit-log-maxbackup': 'audit_log_maxbackups',
  'audit-log-maxsize': 'audit_log_maxsize',
};

export const admissionPluginsOf = (node: Machine): readonly string[] =>
  itemsIn(node.peek('kube_apiserver_enable_admission_plugins')).flatMap((item) => textOf(item)?.split(',') ?? []);

export function usesOidcFlags(node: Machine): boolean {
  const hasProvider = node.peek('kube_oidc_url') !== undefined && node.peek('kube_oidc_client_id') !== undefined;
  return (
    hasProvider && !node.isOn('kube_apiserver_use_authentication_config_file') && node.takeSwitch('kube_oidc_auth')
  );
}

/** Writes the files that Kubespray makes from variables. */
export function draftFiles(draft: Draft, first: Machine): void {
  if (usesOidcFlags(first)) draftOidcCa(draft, first);
  if (first.takeSwitch('kubernetes_audit')) draftAudit(draft, first);
  if (first.takeSwitch('kube_apiserver_use_authorization_config_file')) {
    const authorizers = first.take('kube_apiserver_authorization_config_authorizers');
    draftFile(draft, 'authorization', [authorizers], () => ({
      apiVersion: API_SERVER_CONFIG,
      kind: 'AuthorizationConfiguration',
      authorizers: valueOf(authorizers),
    }));
  }
  if (first.takeSwitch('kube_apiserver_use_authentication_config_file')) draftAuthentication(draft, first);
  draftAdmission(draft, first);
  const scheduler = ['profiles', 'extenders', 'config_extra_opts'].map((name) => first.take(`kube_scheduler_${name}`));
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

/** A file is written whole or not at all. */
function draftFile(
  draft: Draft,
  key: ControlPlaneFileKey,
  variables: readonly (Found | undefined)[],
  document: () => object,
): void {
  const given = variables.filter((found) => found !== undefined);
  const faulty = given.find(({ value }) => whyUnwritable(value) !== undefined);
  const ofOthers =
    faulty?.variable === undefined
      ? faulty && whyUnwritable(faulty.value)
      : `it goes into the same file as ${faulty.variable.name}, which is left out`;
  if (ofOthers !== undefined) for (const found of given) draft.leave(found, whyUnwritable(found.value) ?? ofOthers);
  else if (given[0] !== undefined) draft.setDocument([...FILES, key, 'content'], given[0], document(), 'needed');
}

/** The CA is a file on the control planes, or has several lines. */
function draftOidcCa(draft: Draft, first: Machine): void {
  const name = first.take('kube_oidc_ca_file', 'kube_oidc_ca_cert')?.variable?.name;
  if (name === undefined) return;
  draft.ask(
    [...FILES, 'oidcCA'],
    `Copy the CA of the identity provider from a control plane (${name}) to your workstation, and write its path`,
  );
}

function draftAuthentication(draft: Draft, first: Machine): void {
  const jwt = first.take('kube_apiserver_authentication_config_jwt');
  const anonymous = first.take('kube_apiserver_authentication_config_anonymous');
  draftFile(draft, 'authentication', [jwt, anonymous], () => ({
    // Kubernetes has v1 only since 1.34.
    apiVersion: /^v?1\.3[0-3]\./.test(textOf(first.peek('kube_version')) ?? '')
      ? `${API_SERVER_CONFIG}beta1`
      : API_SERVER_CONFIG,
    kind: 'AuthenticationConfiguration',
    jwt: valueOf(jwt),
    anonymous: valueOf(anonymous),
  }));
}

/** Kubespray's path is one inside the container. On the node, the file is in audit_log_hostpath. */
function auditLogOf(first: Machine): Found | undefined {
  if (!first.isChanged('audit_log_path') && !first.isChanged('audit_log_hostpath')) return undefined;
  const inContainer = first.takeOrDefault('audit_log_path');
  const name = textOf(inContainer?.value)?.split('/').at(-1);
  if (name === undefined || name === '-') return inContainer;
  const folder = first.takeOrDefault('audit_log_hostpath');
  return folder && withText({ ...inContainer, ...folder }, (path) => `${path.replace(/\/$/, '')}/${name}`);
}

function draftAudit(draft: Draft, first: Machine): void {
  draft.set(['spec', 'controlPlane', 'apiServer', 'extraArgs', 'audit-log-path'], auditLogOf(first));
  for (const [flag, name] of Object.entries(AUDIT_FLAGS))
    draft.set(['spec', 'controlPlane', 'apiServer', 'extraArgs', flag], first.take(name));
  const found = first.take('audit_policy_custom_rules');
  if (found === undefined)
    return void draft.notes.push("a new cluster gets kubewright's audit policy, not that of Kubespray");
  const parsed = parseDocument(textOf(found.value) ?? '');
  const rules: unknown = parsed.errors.length === 0 && !/[&*]\w/.test(String(parsed)) ? parsed.toJS() : undefined;
  if (!Array.isArray(rules))
    return draft.leave(found, isUnknown(found.value) ? found.value.unknown : 'it is not a text with a list of rules');
  draft.setDocument([...FILES, 'auditPolicy', 'content'], found, {
    apiVersion: 'audit.k8s.io/v1',
    kind: 'Policy',
    rules,
  });
}

interface AdmissionPlugin {
  readonly name: string;
  readonly configuration: object;
  readonly used: readonly (Found | undefined)[];
}

function draftAdmission(draft: Draft, first: Machine): void {
  const enabled = admissionPluginsOf(first);
  const hasFile = first.takeSwitch('kube_apiserver_admission_control_config_file');
  const plugins = hasFile ? enabled.flatMap((name) => pluginOf(first, name) ?? []) : [];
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
  if (draft.settings.length > before) return;
  const needy = enabled.find((name) => name === 'EventRateLimit' || name === 'ImagePolicyWebhook') ?? plugins[0]?.name;
  if (needy !== undefined) draft.ask([...FILES, 'admission'], `The plugin ${needy} needs an AdmissionConfiguration`);
}

/** The content of the plugin's own file. Undefined if that file changes nothing. */
function pluginOf(first: Machine, name: string): AdmissionPlugin | undefined {
  if (name === 'EventRateLimit') return eventRateLimitOf(first);
  if (name === 'PodSecurity' && first.isOn('kube_pod_security_use_default')) return podSecurityOf(first);
  const from = (variable: string, configure: (value: unknown) => object): AdmissionPlugin | undefined => {
    const found = first.take(variable);
    return found && { name, configuration: configure(valueOf(found)), used: [found] };
  };
  if (name === 'PodNodeSelector')
    return from('kube_apiserver_admission_plugins_podnodeselector_default_node_selector', (selector) => ({
      podNodeSelectorPluginConfig: { clusterDefaultNodeSelector: selector },
    }));
  if (name !== 'ResourceQuota') return undefined;
  return from('kube_resource_quota_limited_resources', (limitedResources) => ({
    apiVersion: API_SERVER_CONFIG,
    kind: 'ResourceQuotaConfiguration',
    limitedResources,
  }));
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

/** The defaults are those of Kubespray, except that they pin no version. */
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
