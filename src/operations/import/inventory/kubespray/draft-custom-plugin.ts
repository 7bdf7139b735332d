import { textOf } from '../ansible/variable.ts';
import { withText, type Draft } from './draft.ts';
import type { Machine } from './machine.ts';

const ADDONS = ['spec', 'addons'];

/** Writes the chart or the manifests of Kubespray's `custom_cni` as add-ons. Returns whether there are any. */
export function draftCustomPlugin(draft: Draft, first: Machine): boolean {
  const release = first.take('custom_cni_chart_release_name');
  if (release === undefined) return draftManifests(draft, first);
  const entry = [...ADDONS, 'charts', textOf(release.value) ?? 'custom-cni'];
  const chart = first.take('custom_cni_chart_ref');
  const repository = first.take('custom_cni_chart_repository_url');
  const version = first.take('custom_cni_chart_version');
  // Helm has a local name for the repository, which stands before the name of the chart.
  const inRepository = chart && repository && withText(chart, (text) => text.split('/').at(-1) ?? text);
  draft.set([...entry, 'chart'], inRepository ?? chart, 'needed');
  draft.set([...entry, 'repository'], repository, 'needed');
  draft.set([...entry, 'version'], version && withText(version), 'needed');
  draft.set([...entry, 'namespace'], first.take('custom_cni_chart_namespace') ?? { value: 'kube-system' }, 'needed');
  draft.set([...entry, 'networkPlugin'], { value: true }, 'needed');
  for (const [key, found] of draft.entriesOf(first.take('custom_cni_chart_values')))
    draft.set([...entry, 'values', key], found);
  return true;
}

/** An entry has one path. The last entry is the plugin, and needs the others. */
function draftManifests(draft: Draft, first: Machine): boolean {
  const files = draft.itemsOf(first.take('custom_cni_manifests'));
  const names = files.map((_, index) => (files.length === 1 ? 'custom-cni' : `custom-cni-${index + 1}`));
  for (const [index, file] of files.entries()) {
    const entry = [...ADDONS, 'manifests', names[index] ?? ''];
    const path = withText(file, (text) => (text.endsWith('.j2') ? { unknown: 'the file is a template' } : text));
    draft.set([...entry, 'path'], path, 'needed');
    draft.set([...entry, 'namespace'], { value: 'kube-system' }, 'needed');
    if (index < files.length - 1) continue;
    draft.set([...entry, 'networkPlugin'], { value: true }, 'needed');
    if (index > 0) draft.set([...entry, 'needs'], { value: names.slice(0, index) }, 'needed');
    draft.notes.push(
      'kubewright looks for custom_cni_manifests from the folder of the cluster file, and runs no Jinja',
    );
  }
  return files.length > 0;
}
