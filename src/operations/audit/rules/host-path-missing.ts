import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { componentOn, seenMachines } from './evidence/machine.ts';
import { classifyFlag } from '../../../model/flag-table.ts';
import { CERTIFICATE_FLAGS, KEY_FLAGS } from '../facts/inspect-request.ts';
import { CONTROL_PLANE_PROGRAM_NAMES } from '../../../facts/machine/programs.ts';

/** Flags that name certificates and keys. */
const NAME_PAIRS: ReadonlySet<string> = new Set([...CERTIFICATE_FLAGS, ...KEY_FLAGS]);

/** Such a path exists only on one operating system, or someone copied the file to only one control plane. */
export const hostPathMissing = defineAuditRule({
  code: 'host-path-missing',
  severity: 'error',
  title: 'a component uses a path that does not exist on its machine',
  why:
    'the static pod does not start there. ' +
    'If the path is in extraArgs or extraVolumes of kubeadm-config, every control plane that joins needs it too',
  fix:
    'put the file on every control plane, ' +
    'or remove the flag or volume from the manifest and from the ConfigMap kube-system/kubeadm-config',
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      complainOf([...missingVolumes(machine), ...missingFiles(machine)], { node: machine.name }),
    ),
});

type Seen = ReturnType<typeof seenMachines>[number];

function missingVolumes({ facts }: Seen): readonly string[] {
  return facts.manifests.flatMap((manifest) =>
    manifest.type === 'pod'
      ? manifest.hostPaths
          .filter(({ path, isMade }) => !isMade && facts.files[path]?.type === 'absent')
          .map(({ path, line }) => `${manifest.path}:${line}: mounts ${path}, which does not exist`)
      : [],
  );
}

/** In a pod, judges only files below a path that is mounted from the host. Other files come with the image. */
function missingFiles(machine: Seen): readonly string[] {
  return CONTROL_PLANE_PROGRAM_NAMES.flatMap((name) => {
    const component = componentOn(machine, name);
    const mounted = component?.manifest?.hostPaths.map(({ path }) => path);
    return (component?.settings ?? [])
      .filter(
        (setting) =>
          (classifyFlag(name, setting.name).names === 'file' || NAME_PAIRS.has(setting.name)) &&
          machine.facts.files[setting.value]?.type === 'absent',
      )
      .filter(
        ({ value }) => mounted === undefined || mounted.some((path) => value !== path && value.startsWith(`${path}/`)),
      )
      .map((setting) => `${setting.where}: --${setting.name}=${setting.value} does not exist`);
  });
}
