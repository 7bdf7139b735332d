import { posix } from 'node:path';
import * as z from 'zod';
import { readYaml } from '../../facts/read-yaml.ts';

const podSchema = z.object({
  spec: z.looseObject({
    initContainers: z.array(z.unknown()).optional(),
    containers: z
      .array(
        z.looseObject({
          command: z.array(z.string()).default([]),
          args: z.array(z.string()).optional(),
          image: z.string().default(''),
          env: z
            .array(
              z.object({ name: z.string(), value: z.coerce.string().default(''), valueFrom: z.unknown().optional() }),
            )
            .default([]),
          resources: z.record(z.string(), z.record(z.string(), z.unknown())).default({}),
          volumeMounts: z.array(z.object({ name: z.string(), mountPath: z.string() })).default([]),
        }),
      )
      .min(1),
    volumes: z.array(z.object({ name: z.string(), hostPath: z.object({ path: z.string() }).optional() })).default([]),
  }),
});

/** The parts of a static pod that kubeadm's next upgrade would not write again. */
export type FoundPod = z.infer<typeof podSchema>['spec'];

/** Undefined if the text is not the manifest of a pod. */
export function podIn(text: string | undefined): FoundPod | undefined {
  return podSchema.safeParse(readYaml(text ?? '')).data?.spec;
}

/** The volume through which the first container sees this path, and the path on the node. The innermost mount wins. */
export function onNode(
  { containers: [container], volumes }: FoundPod,
  path: string,
): { readonly volume: string; readonly path: string } | undefined {
  const [mount] = (container?.volumeMounts ?? [])
    .filter(({ mountPath }) => `${path}/`.startsWith(posix.join(mountPath, '/')))
    .toSorted((a, b) => b.mountPath.length - a.mountPath.length);
  const from = volumes.find(({ name }) => name === mount?.name)?.hostPath?.path;
  return mount === undefined || from === undefined
    ? undefined
    : { volume: mount.name, path: posix.join(from, posix.relative(mount.mountPath, path)) };
}
