import { valueAt, type DocumentPath } from '../document-path.ts';
import type { ProblemCode } from '../problem-codes.ts';
import { API_VERSIONS, KINDS, type FileForm } from './file-forms.ts';

/** A problem at a place in one of the user's files. Its words contain no value of that file, which may be a secret. */
export interface Flaw {
  readonly code: ProblemCode;
  readonly at: DocumentPath;
  /** Follows the name of the file. */
  readonly says: string;
  readonly fix?: string;
}

/**
 * The kubelets and the proxies of the nodes read the first three without a login, and `kubeadm join` reads the last.
 */
const ANONYMOUS_PATHS = ['/healthz', '/livez', '/readyz', '/api/v1/namespaces/kube-public/configmaps/cluster-info'];
const DEFAULT_SCHEDULER = 'default-scheduler';
const AUTHORIZERS = ['Node', 'RBAC'];
export const SCHEDULER_KUBECONFIG = {
  at: ['clientConnection', 'kubeconfig'],
  path: '/etc/kubernetes/scheduler.conf',
} as const;

const listAt = (content: unknown, path: DocumentPath): readonly unknown[] => {
  const list = valueAt(content, path);
  return Array.isArray(list) ? list : [];
};

/**
 * Finds what the component would accept although it breaks the cluster, and files of the wrong kind or version.
 * The component itself checks the rest when it starts.
 */
export function judgeContent(form: FileForm, content: unknown): readonly Flaw[] {
  const kind = KINDS[form];
  if (
    kind !== undefined &&
    (valueAt(content, ['kind']) !== kind || typeof valueAt(content, ['apiVersion']) !== 'string')
  )
    return [{ code: 'file-content-invalid', at: ['kind'], says: `needs an apiVersion and kind: ${kind}` }];
  return [...(kind === undefined ? [] : judgeVersion(kind, content)), ...(JUDGES[form]?.(content) ?? [])];
}

/** With one of these keys, the API server reads a file for admission as that of a plugin, whatever its version. */
const UNVERSIONED = ['imagePolicy', 'podNodeSelectorPluginConfig'];

function judgeVersion(kind: string, content: unknown): readonly Flaw[] {
  const versions = API_VERSIONS.get(kind) ?? [];
  if (versions.some((version) => version === valueAt(content, ['apiVersion']))) return [];
  if (kind === KINDS.admission && UNVERSIONED.some((key) => valueAt(content, [key]) !== undefined)) return [];
  return [
    {
      code: 'file-content-invalid',
      at: ['apiVersion'],
      says: `has an apiVersion that Kubernetes does not read for ${kind}`,
      fix: `write apiVersion: ${versions[0]}`,
    },
  ];
}

const JUDGES: Readonly<Partial<Record<FileForm, (content: unknown) => readonly Flaw[]>>> = {
  authentication: (content) => [...judgeAnonymous(content), ...judgeIssuers(content)],
  authorization: judgeAuthorizers,
  kubeconfig: (content) =>
    listAt(content, ['clusters']).length > 0
      ? []
      : [{ code: 'file-content-invalid', at: [], says: 'is not a kubeconfig with a cluster' }],
  configuration: (content) => judgePodSecurity(content, []),
  admission: (content) =>
    listAt(content, ['plugins']).flatMap((_, index) => judgePodSecurity(content, ['plugins', index, 'configuration'])),
  scheduler: (content) => [...judgeScheduler(content), ...judgeProfiles(content)],
};

/**
 * Without the key, and with an empty list of conditions, all paths are open to anonymous requests. RBAC then decides.
 */
function judgeAnonymous(content: unknown): readonly Flaw[] {
  if ((valueAt(content, ['anonymous']) ?? undefined) === undefined) return [];
  const isEnabled = valueAt(content, ['anonymous', 'enabled']) === true;
  const allowed = listAt(content, ['anonymous', 'conditions']).map((condition) => valueAt(condition, ['path']));
  if (isEnabled && allowed.length === 0) return [];
  const missing = ANONYMOUS_PATHS.filter((path) => !isEnabled || !allowed.includes(path));
  if (missing.length === 0) return [];
  const lines = missing.filter((path) => !allowed.includes(path)).map((path) => `"- path: ${path}"`);
  const fixes = [
    ...(isEnabled ? [] : ['write "enabled: true" below anonymous']),
    ...(lines.length === 0 ? [] : [`add these lines to anonymous.conditions: ${lines.join(', ')}`]),
  ];
  return [
    {
      code: 'file-denies-anonymous',
      at: ['anonymous'],
      says: `denies anonymous requests to ${missing.join(', ')}`,
      fix: fixes.join(', and '),
    },
  ];
}

/** The flag that this field replaces takes a path. */
function judgeIssuers(content: unknown): readonly Flaw[] {
  return listAt(content, ['jwt']).flatMap((_, index): readonly Flaw[] => {
    const at = ['jwt', index, 'issuer', 'certificateAuthority'];
    const text = valueAt(content, at);
    if (typeof text !== 'string' || text === '' || text.includes('-----BEGIN CERTIFICATE-----')) return [];
    return [
      {
        code: 'file-content-invalid',
        at,
        says: 'has no certificate in certificateAuthority',
        fix: 'write the PEM text itself, not a path or base64',
      },
    ];
  });
}

function judgeAuthorizers(content: unknown): readonly Flaw[] {
  const types = listAt(content, ['authorizers']).map((authorizer) => valueAt(authorizer, ['type']));
  const missing = AUTHORIZERS.filter((type) => !types.includes(type));
  if (missing.length === 0) return [];
  const lines = missing.map((type) => `"- { type: ${type}, name: ${type.toLowerCase()} }"`);
  return [
    {
      code: 'file-lacks-authorizer',
      at: ['authorizers'],
      says: `lacks ${missing.join(' and ')}`,
      fix: `add these lines to authorizers: ${lines.join(', ')}`,
    },
  ];
}

/** The API server would be ready, and the damage would show only when a pod of the cluster itself starts again. */
function judgePodSecurity(content: unknown, at: DocumentPath): readonly Flaw[] {
  const settings = valueAt(content, at);
  const level = valueAt(settings, ['defaults', 'enforce']);
  const isEnforced =
    valueAt(settings, ['kind']) === 'PodSecurityConfiguration' && (level === 'baseline' || level === 'restricted');
  if (!isEnforced || listAt(settings, ['exemptions', 'namespaces']).includes('kube-system')) return [];
  return [
    {
      code: 'file-rejects-system-pods',
      at: [...at, 'defaults', 'enforce'],
      says: `enforces ${level} in kube-system too`,
    },
  ];
}

function judgeScheduler(content: unknown): readonly Flaw[] {
  const { at, path } = SCHEDULER_KUBECONFIG;
  const named = valueAt(content, at) ?? path;
  return named === path
    ? []
    : [
        {
          code: 'file-content-invalid',
          at,
          says: 'names a kubeconfig that control planes do not have',
          fix: `remove the line, or write ${path}`,
        },
      ];
}

/**
 * The scheduler would be ready, and the damage would show only with the next pod.
 * A single profile without a name is the default one.
 */
function judgeProfiles(content: unknown): readonly Flaw[] {
  const names = listAt(content, ['profiles']).map(
    (profile) => valueAt(profile, ['schedulerName']) ?? DEFAULT_SCHEDULER,
  );
  return names.length === 0 || names.includes(DEFAULT_SCHEDULER)
    ? []
    : [{ code: 'file-lacks-default-scheduler', at: ['profiles'], says: `has no profile ${DEFAULT_SCHEDULER}` }];
}
