import {
  controlPlaneComponents,
  CONTROL_PLANE_PROGRAMS,
  type ControlPlaneComponent,
} from '../../model/control-plane-components.ts';
import type { ConfigurationKind, ClassifiedComponent } from '../../model/flag-table.ts';
import { valueAt, type DocumentPath } from '../document-path.ts';
import type { PartlyClusterFile } from '../salvage.ts';
import type { ExtraArgs } from '../schema.ts';
import { placedNodes } from './check.ts';

type Place =
  | { readonly scope: 'cluster' }
  | { readonly scope: 'node'; readonly address: string | undefined; readonly ipv6Address?: string | undefined };
/**
 * The place of settings: for all nodes, or under the node with this address.
 * A pool counts as a node without an address.
 */

/** The flags of one component at one place in the file. */
export interface PlacedArgs {
  readonly component: ControlPlaneComponent | 'kubelet';
  readonly args: { readonly [Name in keyof ExtraArgs]?: unknown };
  readonly under: DocumentPath;
  readonly place: Place;
}

/** The fields of one configuration at one place in the file. */
export interface PlacedFields {
  readonly kind: ConfigurationKind;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly under: DocumentPath;
  readonly place: Place;
}

export function programOf(component: PlacedArgs['component']): ClassifiedComponent {
  return component === 'kubelet' ? component : CONTROL_PLANE_PROGRAMS[component];
}

/** Every `extraArgs` of the file. */
export function placedArgs(file: PartlyClusterFile): readonly PlacedArgs[] {
  return [...argsOfControlPlanes(file), ...argsOfKubelets(file)];
}

function argsOfKubelets(file: PartlyClusterFile): readonly PlacedArgs[] {
  const at = (level: DocumentPath, place: Place, args: PlacedArgs['args'] = {}): PlacedArgs => ({
    component: 'kubelet',
    args,
    under: ['spec', ...level, 'kubelet', 'extraArgs'],
    place,
  });
  return [
    at([], { scope: 'cluster' }, file.spec?.kubelet?.extraArgs),
    ...Object.entries(file.spec?.pools ?? {}).map(([name, pool]) =>
      at(['pools', name], { scope: 'node', address: undefined }, pool?.kubelet?.extraArgs),
    ),
    ...placedNodes(file).map(({ index, node: { address, ipv6Address, kubelet } }) =>
      at(['nodes', index], { scope: 'node', address, ipv6Address }, kubelet?.extraArgs),
    ),
  ];
}

type ComponentArgs = PlacedArgs & { readonly component: ControlPlaneComponent };

function argsOfControlPlanes(file: PartlyClusterFile): readonly ComponentArgs[] {
  const { controlPlane } = file.spec ?? {};
  return controlPlaneComponents.flatMap((component): readonly ComponentArgs[] => [
    {
      component,
      args: controlPlane?.[component]?.extraArgs ?? {},
      under: ['spec', 'controlPlane', component, 'extraArgs'],
      place: { scope: 'cluster' },
    },
    ...placedNodes(file).map(({ index, node }): ComponentArgs => {
      const under = ['spec', 'nodes', index, component, 'extraArgs'];
      return {
        component,
        args: node[component]?.extraArgs ?? {},
        under,
        place: { scope: 'node', address: node.address, ipv6Address: node.ipv6Address },
      };
    }),
  ]);
}

/** One entry of an `env` of a component. */
interface PlacedVariable extends Pick<PlacedArgs, 'place'> {
  readonly component: ControlPlaneComponent;
  readonly name: string;
  readonly value: unknown;
  readonly path: DocumentPath;
}

export function placedVariables(file: PartlyClusterFile): readonly PlacedVariable[] {
  return argsOfControlPlanes(file).flatMap(({ component, under, place }) => {
    const at = under.with(-1, 'env');
    const variables = Object.entries(valueAt(file, at) ?? {}).filter(([, value]) => value !== undefined);
    return variables.map(([name, value]: readonly [string, unknown]) => ({
      component,
      name,
      value,
      place,
      path: [...at, name],
    }));
  });
}

/** Every `config` of the file. */
export function placedFields(file: PartlyClusterFile): readonly PlacedFields[] {
  const { kubelet, kubeProxy } = file.spec ?? {};
  const cluster = { scope: 'cluster' } as const;
  return [
    {
      kind: 'KubeletConfiguration',
      fields: kubelet?.config ?? {},
      under: ['spec', 'kubelet', 'config'],
      place: cluster,
    },
    {
      kind: 'KubeProxyConfiguration',
      fields: kubeProxy?.config ?? {},
      under: ['spec', 'kubeProxy', 'config'],
      place: cluster,
    },
    ...Object.entries(file.spec?.pools ?? {}).map(([name, pool]): PlacedFields => {
      const under = ['spec', 'pools', name, 'kubelet', 'config'];
      return {
        kind: 'KubeletConfiguration',
        fields: pool?.kubelet?.config ?? {},
        under,
        place: { scope: 'node', address: undefined },
      };
    }),
    ...placedNodes(file).map(({ index, node }): PlacedFields => {
      const under = ['spec', 'nodes', index, 'kubelet', 'config'];
      return {
        kind: 'KubeletConfiguration',
        fields: node.kubelet?.config ?? {},
        under,
        place: { scope: 'node', address: node.address, ipv6Address: node.ipv6Address },
      };
    }),
  ];
}
