const IMAGE =
  /^(?:([a-zA-Z0-9.-]+(?::\d+)?)\/)?([a-z0-9][a-z0-9._/-]*)(?::(\w[\w.-]{0,127}))?(?:@(sha256:[0-9a-f]{64}))?$/;

export const isImageName = (text: string): boolean => IMAGE.test(text);

/**
 * The name under which a container runtime looks for an image: with its registry, and with its digest or else its tag.
 * Other texts stay as they are.
 */
export function fullImageName(text: string): string {
  const [, first = '', rest, tag = 'latest', digest] = IMAGE.exec(text) ?? [];
  if (rest === undefined) return text;
  const isRegistry = /[.:]/.test(first) || first === 'localhost';
  const registry = isRegistry && first !== 'index.docker.io' ? first : 'docker.io';
  const path = isRegistry || first === '' ? rest : `${first}/${rest}`;
  const repository = registry === 'docker.io' && !path.includes('/') ? `library/${path}` : path;
  return `${registry}/${repository}${digest === undefined ? `:${tag}` : `@${digest}`}`;
}

/** Whether containerd asks this server for the registry anyway. */
export const isUsualServer = (registry: string, server: unknown): boolean =>
  server === `https://${registry}` || (registry === 'docker.io' && server === 'https://registry-1.docker.io');

/** The registries of all images that kubewright and its presets use, and of most others. */
export const PUBLIC_REGISTRIES: readonly string[] = ['docker.io', 'gcr.io', 'ghcr.io', 'quay.io', 'registry.k8s.io'];
