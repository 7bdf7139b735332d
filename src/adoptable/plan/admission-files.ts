import { posix } from 'node:path';
import { stringify } from 'yaml';
import { FILE_FLAGS } from '../../model/control-plane-files.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { onNode } from '../facts/found-pod.ts';
import { podOf, runningFlag, type FoundNode } from './found-cluster.ts';
import { fileOfFlag } from './found-keys.ts';

const FLAG = FILE_FLAGS.admission.flag;

function admissionOf(node: FoundNode): Fields & { readonly plugins: readonly Fields[] } {
  const read = readYaml(fileOfFlag(node, 'apiServer', FLAG) ?? '');
  const fields = isFields(read) ? read : {};
  return { ...fields, plugins: Array.isArray(fields['plugins']) ? fields['plugins'].filter(isFields) : [] };
}

/** The API server prefers `configuration`, and starts a relative path at the folder of the main file. */
function pathOnNode(node: FoundNode, { path, configuration }: Fields): string | undefined {
  const pod = podOf(node, 'apiServer');
  if (pod === undefined || typeof path !== 'string' || path === '' || isFields(configuration)) return undefined;
  const folder = posix.dirname(runningFlag(node, 'kube-apiserver', FLAG) ?? '/');
  return onNode(pod, posix.resolve('/', folder, path))?.path;
}

/** The files of single plugins that the AdmissionConfiguration of this node names. */
export function admissionPaths(node: FoundNode): readonly string[] {
  return admissionOf(node).plugins.flatMap((plugin) => pathOnNode(node, plugin) ?? []);
}

/** The AdmissionConfiguration with the settings of its plugins inside. A file that was not read keeps its path. */
export function wholeAdmission(node: FoundNode): string | undefined {
  if (admissionPaths(node).length === 0) return fileOfFlag(node, 'apiServer', FLAG);
  const admission = admissionOf(node);
  const plugins = admission.plugins.map((plugin) => {
    const configuration = readYaml(node.survey.texts.get(pathOnNode(node, plugin) ?? '') ?? '');
    return isFields(configuration) ? { name: plugin['name'], configuration } : plugin;
  });
  // Kubernetes reads YAML 1.1, in which a namespace "no" needs quotes.
  return stringify({ ...admission, plugins }, { version: '1.1', lineWidth: 0 });
}
