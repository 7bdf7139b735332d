import { z } from 'zod';
import { certificatesIn } from '../model/pem.ts';
import { isLabelValue } from '../model/object-names.ts';
import type { ProblemCode } from './problem-codes.ts';

const form = (code: ProblemCode, pattern: RegExp): z.ZodString =>
  z.string().refine((text) => pattern.test(text), { error: code });

/** apt reads a minus at the end as "remove it". */
const packageName = form('package-invalid', /^[A-Za-z\d]([\w+.-]*[\w+])?$/);
const moduleName = form('module-invalid', /^[A-Za-z\d][\w-]*$/);
const sysctlName = form('sysctl-invalid', /^[a-z][a-z\d_]*(\.[\w-]+(\/[\w-]+)*)+$/);
const NO_VALUE = { error: 'sysctl-value-invalid' satisfies ProblemCode };
const sysctlValue = z.union([z.int(NO_VALUE), z.string().regex(/^[\t -~]*[!-~][\t -~]*$/, NO_VALUE)], NO_VALUE);

/** `os` of the cluster, a pool or a node. */
export const osSchema = z.strictObject({
  packages: z
    .array(packageName)
    .default([])
    .describe(
      "packages of the distribution, from the node's own mirror. " +
        'A package that you remove from the list stays installed',
    ),
  modules: z
    .array(moduleName)
    .default([])
    .describe(
      'kernel modules to load, now and at every boot. A module that you remove from the list stays until the next boot',
    ),
  sysctls: z
    .record(sysctlName, sysctlValue)
    .default({})
    .describe('kernel settings by name, now and at every boot. A setting that you remove gets its earlier value back'),
});

/** Unit files, TOML and the table of mounts take such a path without escapes. */
export const dataDirSchema = form('data-dir-invalid', /^(\/\w[\w.-]*)+$/).optional();

/** The handler of a RuntimeClass is an RFC 1123 label. */
const runtimeName = z.string().refine((text) => isLabelValue(text) && /^[a-z\d-]+$/.test(text), {
  error: 'runtime-name-invalid' satisfies ProblemCode,
});

const runtime = z.strictObject({
  type: z
    .string()
    .min(1)
    .default('io.containerd.runc.v2')
    .describe('runtime_type of containerd, like io.containerd.runsc.v1'),
  options: z
    .record(z.string(), z.union([z.string(), z.int(), z.boolean()]))
    .default({})
    .describe('options of the runtime, like BinaryName. Runtimes of the default type get SystemdCgroup: true'),
});

/** `containerd` of the cluster, a pool or a node. */
export const containerdSchema = z.strictObject({
  dataDir: dataDirSchema.describe(
    'folder for images and containers, instead of /var/lib/containerd. It cannot change after the node has joined',
  ),
  runtimes: z
    .record(runtimeName, runtime)
    .default({})
    .describe('further runtimes, by the handler that a RuntimeClass names. You install their programs'),
  defaultRuntime: runtimeName.optional().describe('runtime of pods without a RuntimeClass, instead of runc'),
  config: z
    .string()
    .optional()
    .describe(
      'further settings, as TOML for version 3 of the configuration. ' +
        'A change restarts containerd, and containers keep running',
    ),
});

export const registryCaSchema = z
  .string()
  .refine((text) => certificatesIn(text) !== undefined, { error: 'ca-invalid' satisfies ProblemCode })
  .optional()
  .describe(
    'certificates of a private CA in PEM format. ' +
      'Nodes trust them for this registry, also if it is the mirror of another one',
  );

export type ContainerdEntry = z.output<typeof containerdSchema>;
