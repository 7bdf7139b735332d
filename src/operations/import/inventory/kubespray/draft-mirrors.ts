import { isMirrorUrl } from '../../../../spec/url-forms.ts';
import { textOf } from '../ansible/variable.ts';
import { withText, type Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';

/** Kubespray writes these in place of the registry into the names of its images. */
const REPOSITORIES = {
  kube_image_repo: 'registry.k8s.io',
  gcr_image_repo: 'gcr.io',
  docker_image_repo: 'docker.io',
  quay_image_repo: 'quay.io',
  github_image_repo: 'ghcr.io',
};
const FILE_VARIABLE = /^((dl_k8s_io|github|get_helm)_url|\w+_download_url)$/;
/** A mirror's URL, and then a publisher's host as a folder. */
const BELOW_MIRROR =
  /^(\{\{ *files_repo *\}\}|https?:\/\/[^\s{]+?)\/+(?:dl\.k8s\.io|github\.com|get\.helm\.sh)(?:\/|$)/;

/** Writes the mirrors from which Kubespray downloads. It must run after `draftRegistries`. */
export function draftMirrors(draft: Draft, first: Machine): void {
  const before = draft.settings.length;
  for (const [variable, registry] of Object.entries(REPOSITORIES))
    draftRepository(draft, registry, first.take(variable));
  const hasImages = draft.settings.length > before;
  const files = fileMirrorOf(first);
  draft.set(['spec', 'distribution', 'fileMirror'], files);
  if (hasImages)
    draft.notes.push(
      'the image repositories are now mirrors in spec.registries. Images keep their upstream names, and all pods use these mirrors',
    );
  if (hasImages || files !== undefined) draft.notes.push(urlOf(files) === undefined ? WITHOUT_FILES : WITH_FILES);
}

const WITH_FILES =
  'your workstation downloads binaries from spec.distribution.fileMirror, in folders such as dl.k8s.io and github.com. It needs other files and images than Kubespray: kubewright artifacts lock lists those that are missing';
const WITHOUT_FILES =
  'your workstation downloads binaries from dl.k8s.io and github.com. If it does not reach them, write spec.distribution.fileMirror';

function draftRepository(draft: Draft, registry: string, found: Found | undefined): void {
  if (found === undefined) return;
  const [host = '', ...path] = (textOf(found.value) ?? '').split('/').filter((part) => part !== '');
  const written = (name: string, key: string): readonly string[] =>
    draft.settings.flatMap(({ path: at, found: { value } }) =>
      at.join(' ') === `spec registries ${name} ${key}` ? (textOf(value) ?? []) : [],
    );
  // Inventories name a registry as its own mirror to reach it without TLS, or without a valid certificate.
  const origin = `${written(host, 'mirrors').includes(`http://${host}`) ? 'http' : 'https'}://${host}`;
  const url = path.length === 0 ? origin : [origin, 'v2', ...path].join('/');
  if (written(registry, 'mirrors').includes(url)) return;
  const mirror = withText(found, (text) => (isMirrorUrl(url) ? url : text));
  draft.set(['spec', 'registries', registry, 'mirrors'], mirror, 'item');
  if (written(host, 'unverifiedMirrors').includes(origin))
    draft.set(['spec', 'registries', registry, 'unverifiedMirrors'], mirror, 'item');
}

/** `files_repo`, or the URL below which the download URLs have the publishers' hosts. Other layouts are left out. */
function fileMirrorOf(first: Machine): Found | undefined {
  const roots = first.effective().flatMap(({ name, value }) => {
    // Most of these URLs also have variables that only Ansible knows.
    const root = FILE_VARIABLE.test(name) ? BELOW_MIRROR.exec(textOf(first.peek(name)) ?? textOf(value) ?? '') : null;
    return root?.[1] === undefined ? [] : [{ name, root: root[1] }];
  });
  const [some] = roots;
  const found = first.take('files_repo') ?? (some && { variable: first.definition(some.name), value: some.root });
  const url = urlOf(found);
  for (const { name, root } of roots)
    if (url !== undefined && (root === url || root.startsWith('{{'))) first.take(name);
  return found;
}

/** Undefined if the cluster file cannot have it, for example with a password. */
function urlOf(found: Found | undefined): string | undefined {
  const url = textOf(found?.value ?? null)?.replace(/\/+$/, '');
  return url !== undefined && isMirrorUrl(url) ? url : undefined;
}
