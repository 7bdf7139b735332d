import {
  CONTROL_PLANE_PROGRAMS,
  controlPlaneComponents,
  type ControlPlaneComponent,
} from '../../src/model/control-plane-components.ts';
import {
  classifyField,
  classifyFlag,
  listedFields,
  listedFlags,
  type Classification,
  type ConfigurationKind,
} from '../../src/model/flag-table.ts';
import { markdownTable } from './markdown-table.ts';

const SCOPE_TABLE = markdownTable(
  ['component', 'whole cluster', 'one node'],
  [
    ['control planes', '`spec.controlPlane.COMPONENT.extraArgs`', '`spec.nodes[].COMPONENT.extraArgs`'],
    [
      'kubelet',
      '`spec.kubelet.config`',
      '`spec.nodes[].kubelet.config`, also for other values than those of the cluster',
    ],
    ['kube-proxy', '`spec.kubeProxy.config`', '-'],
  ],
);

const SCOPES = `kubeadm stores the settings of each component once, and gives them to every node that joins. \
kubewright therefore accepts each setting in only one of two scopes:

${SCOPE_TABLE}

\`COMPONENT\` is \`apiServer\`, \`controllerManager\`, \`scheduler\` or \`etcd\`. \
Settings that are in none of the lists below belong to the cluster. All of them can change while the cluster runs.`;

/** The sections of `docs/cluster-file.md` that say where each flag and field can be set. */
export function settingScopes(): string {
  return [
    `## Flags and fields\n\n${SCOPES}`,
    ...controlPlaneComponents.map(
      (component) => `### ${CONTROL_PLANE_PROGRAMS[component]}\n\n${listsOf(flagsOf(component))}`,
    ),
    `### Fields of KubeletConfiguration\n\n${listsOf(fieldsOf('KubeletConfiguration'))}`,
    `### Fields of KubeProxyConfiguration\n\n${listsOf(fieldsOf('KubeProxyConfiguration'))}`,
  ].join('\n\n');
}

const flagsOf = (component: ControlPlaneComponent): readonly Classification[] => {
  const program = CONTROL_PLANE_PROGRAMS[component];
  return listedFlags(program).map((name) => classifyFlag(program, name));
};

const fieldsOf = (kind: ConfigurationKind): readonly Classification[] =>
  listedFields(kind).map((name) => classifyField(kind, name));

/** Values that kubewright finds on each node cannot be set. They are listed with the managed ones. */
function isSettable({ scope, setFrom, isFixed, names }: Classification): boolean {
  return scope === 'node' && setFrom === undefined && isFixed !== true && names !== 'file';
}

function listsOf(settings: readonly Classification[]): string {
  const own = settings.filter(isSettable);
  const demanding = settings.filter(({ mustHold }) => mustHold !== undefined);
  const files = settings.filter(({ names }) => names === 'file');
  const managed = settings.filter(
    (setting) => setting.scope !== 'cluster' && !isSettable(setting) && setting.names !== 'file',
  );
  return [
    ...(own.length > 0 ? [`For one node:\n\n${table(own)}`] : []),
    ...(demanding.length > 0 ? [`With required entries:\n\n${demands(demanding)}`] : []),
    ...(managed.length > 0
      ? [`Set by kubewright or kubeadm, and not allowed in either scope:\n\n${table(managed)}`]
      : []),
    ...(files.length > 0
      ? [
          'Not allowed, because the value is a file, and kubewright cannot copy your files to the nodes ' +
            `(\`-\`, standard output, is allowed): ${files.map(({ name }) => `\`${name}\``).join(', ')}.`,
        ]
      : []),
  ].join('\n\n');
}

function table(settings: readonly Classification[]): string {
  const rows = settings.map(({ name, reason, setFrom }) => [
    `\`${name}\``,
    setFrom === undefined ? reason : `${reason}; its value comes from \`${setFrom}\``,
  ]);
  return markdownTable(['name', 'why'], rows);
}

function demands(settings: readonly Classification[]): string {
  return markdownTable(
    ['name', 'required', 'why'],
    settings.map(({ name, mustHold, reason }) => [`\`${name}\``, `\`${mustHold}\``, reason]),
  );
}
