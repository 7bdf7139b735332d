import { textOfFile } from '../../../facts/applied-copy.ts';
import { manifestPath } from '../../../facts/kubernetes-paths.ts';
import { readYaml } from '../../../facts/read-yaml.ts';
import { podSettingsOf } from '../../../model/cluster.ts';
import {
  CONTROL_PLANE_PROGRAMS,
  controlPlaneComponents,
  type ControlPlaneComponent,
} from '../../../model/control-plane-components.ts';
import type { PodSettings } from '../../../model/pod-settings.ts';
import { isFields, type Fields } from '../../../util/fields.ts';
import { sharedByKey } from '../../../util/shared-by-key.ts';
import { below } from '../../changes/changed-key.ts';
import { COMMAND_END, componentPatch } from '../../documents/patches.ts';
import { podKeys, podSettingsIn } from '../../documents/pod-settings.ts';
import { hostIdOfNode } from '../../planning/planning.ts';
import { textOn } from '../file-of-node.ts';
import type { NodeSetting } from './node-setting.ts';

/** Flags, variables, resources and files of the static pods. They change in turns (`plan-components.ts`). */
export const components: NodeSetting = {
  keys: Object.fromEntries(
    controlPlaneComponents
      .flatMap((name) => [name, `controlPlane.${name}.extraArgs`])
      .concat('controlPlane.files')
      .map((key) => [key, 'applied']),
  ),
  effect: 'restarts the component on one control plane after another',
  actions: 'elsewhere',
  wanted: (_planning, { node }) => ({
    ...flagKeys((component) => node.args.openFor(node.name)[component].map(({ name, value }) => `${name}=${value}`)),
    ...podsKeys((component) => podSettingsOf(node, component)),
  }),
  found: (planning, context) => ({
    ...flagKeys((component) => flagsIn(textOn(planning, context, componentPatch(component)))),
    ...podsKeys((component) => {
      const path = manifestPath(CONTROL_PLANE_PROGRAMS[component]);
      const text = textOfFile(planning.board.peekHost(hostIdOfNode(context))?.files[path]);
      return text === '' ? podSettingsOf(context.node, component) : podSettingsIn(text);
    }),
  }),
  check: 'drift',
};

const podsKeys = (settingsOf: (component: ControlPlaneComponent) => PodSettings): Fields =>
  Object.fromEntries(
    controlPlaneComponents.flatMap((name) => Object.entries(below(name, podKeys(name, settingsOf(name))))),
  );

export function flagKeys(flagsOf: (component: ControlPlaneComponent) => readonly string[]): Fields {
  return Object.fromEntries(controlPlaneComponents.map((component) => [`${component}.extraArgs`, flagsOf(component)]));
}

/** The flags that a JSON patch adds, without their dashes. Most nodes have the same patches. */
export const flagsIn = sharedByKey((text): readonly string[] => {
  const patch = readYaml(text);
  const operations = Array.isArray(patch) ? patch.filter(isFields) : [];
  return operations.flatMap(({ path, value }) =>
    path === COMMAND_END && typeof value === 'string' ? [value.replace(/^--/, '')] : [],
  );
});
