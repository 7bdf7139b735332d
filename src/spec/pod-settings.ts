import * as z from 'zod';
import { controlPlaneComponents, type ControlPlaneComponent } from '../model/control-plane-components.ts';
import { canonicalAmount, KUBEADM_REQUESTS, type PodSettings, type PodsOfNode } from '../model/pod-settings.ts';
import { amountOf } from '../model/quantity.ts';
import type { ProblemCode } from './problem-codes.ts';

const NO_AMOUNT = { error: 'resources-invalid' satisfies ProblemCode };
const amount = (isRight: (text: string) => boolean) =>
  z
    .union([z.string(), z.number().meta({ exclusiveMinimum: 0 })], NO_AMOUNT)
    .refine((value) => isRight(String(value)), NO_AMOUNT)
    .optional();

/** A smaller amount has the wrong unit, such as 512m for 512Mi. */
const LEAST_BYTES = 1e6;
const MOST_BYTES = 1e15;
const isMemory = (text: string): boolean =>
  amountOf('memory', text) >= LEAST_BYTES && amountOf('memory', text) < MOST_BYTES;

const amounts = z.strictObject({
  cpu: amount((text) => /^(?=.*[1-9])(\d{1,5}m|\d{1,3}(\.\d{1,3})?)$/.test(text)).describe('cores, like 2 or 500m'),
  memory: amount(isMemory).describe('like 512Mi or 8Gi'),
});

const variableName = z.string().regex(/^(?!__proto__$)[A-Za-z_]\w*$/, { error: 'env-invalid' satisfies ProblemCode });

/** The keys of a component that end up in its static pod. */
export const podSettingsShape = {
  resources: z
    .strictObject({
      requests: amounts.optional().describe("what the pod reserves. Each amount that is missing stays kubeadm's"),
      limits: amounts.optional().describe('what the pod may use. Without a request, it also reserves that much'),
    })
    .optional()
    .describe('CPU and memory of the static pod. Each amount under a node has precedence over the shared one'),
  env: z
    .record(variableName, z.union([z.string(), z.number(), z.boolean()]))
    .optional()
    .describe(
      'environment variables by name, such as GOMEMLIMIT, without secrets. Each one under a node has precedence over the shared one',
    ),
};

type Written = z.output<z.ZodObject<typeof podSettingsShape>>;

/** A place in the file that has the keys of one component. */
export interface PodLevel {
  readonly written: Written | undefined;
  /** A variable exactly as in the file, so that `1.10` does not become a number. */
  readonly sourceOf: (name: string) => string | undefined;
}

/** The settings of one control plane. Later levels have precedence. Undefined if the file has none. */
export function resolvePods(
  levelsOf: (component: ControlPlaneComponent) => readonly PodLevel[],
): PodsOfNode | undefined {
  const pods = controlPlaneComponents
    .map((component) => [component, resolvePod(component, levelsOf(component))] as const)
    .filter(([, settings]) => Object.keys(settings).length > 0);
  return pods.length === 0 ? undefined : Object.fromEntries(pods);
}

function resolvePod(component: ControlPlaneComponent, levels: readonly PodLevel[]): PodSettings {
  const amountsOf = (group: 'requests' | 'limits'): readonly (readonly [string, string])[] =>
    levels
      .flatMap(({ written }) => Object.entries(written?.resources?.[group] ?? {}))
      .map(([resource, value]) => [resource, canonicalAmount(resource, value)]);
  const [requests, limits] = [amountsOf('requests'), amountsOf('limits')];
  const env = levels.flatMap(({ written, sourceOf }) =>
    Object.entries(written?.env ?? {}).map(([name, value]) => [name, sourceOf(name) ?? String(value)] as const),
  );
  const resources = {
    ...(limits.length > 0 && { limits: Object.fromEntries(limits) }),
    requests: { ...KUBEADM_REQUESTS[component], ...Object.fromEntries(requests) },
  };
  return {
    ...(requests.length + limits.length > 0 && { resources }),
    ...(env.length > 0 && { env: Object.fromEntries(env) }),
  };
}
