import * as z from 'zod';
import { isRuntimePatch, runtimeMinors } from '../catalogue/runtime-patches.ts';
import { UNIT_NAME, USER_FILE_PATH } from '../model/node-system.ts';
import { certificatesIn } from '../model/pem.ts';
import { isLabelValue, isSubdomain } from '../model/object-names.ts';
import { isIPv6Address } from '../model/ipv6.ts';
import { isIPv4Address } from '../model/ranges.ts';
import type { RuntimeComponent } from '../model/runtime-versions.ts';
import type { ProblemCode } from './problem-codes.ts';
import { secret } from './secret-schema.ts';
import { isUsablePath } from './value-forms.ts';

const form = (code: ProblemCode, pattern: RegExp): z.ZodString =>
  z.string().refine((text) => pattern.test(text), { error: code });

/** apt reads a minus at the end as "remove it". */
const packageName = form('package-invalid', /^[A-Za-z\d]([\w+.-]*[\w+])?$/);
const moduleName = form('module-invalid', /^[A-Za-z\d][\w-]*$/);
/** The name of an interface may have a `*`. */
const sysctlName = form(
  'sysctl-invalid',
  /^([a-z][a-z\d_]*(\.[\w-]+(\/[\w-]+)*)+|net\.ipv[46]\.(conf|neigh)\.[\w-]*\*[\w-]*\.\w+)$/,
);
const NO_VALUE = { error: 'sysctl-value-invalid' satisfies ProblemCode };
const sysctlValue = z.union([z.int(NO_VALUE), z.string().regex(/^[\t -~]*[!-~][\t -~]*$/, NO_VALUE)], NO_VALUE);

const NO_MODE = { error: 'os-file-mode-invalid' satisfies ProblemCode };

const userFile = z.strictObject({
  content: z.string().optional().describe('the text itself'),
  source: z
    .string()
    .refine(isUsablePath, { error: 'secret-path-invalid' satisfies ProblemCode })
    .optional()
    .describe('text file on your workstation, instead of content'),
  secret: secret
    .optional()
    .describe(
      'a text that plans hide, instead of content: { fromFile: PATH } or { fromEnv: NAME }. It keeps its line breaks',
    ),
  mode: z
    .string(NO_MODE)
    .regex(/^0?[4-7][0-7]{2}$/, NO_MODE)
    .optional()
    .describe(
      'permissions, in quotes. Without it, an existing file keeps its own. A new one gets "644", and a secret "600"',
    ),
  owner: form('os-file-owner-invalid', /^[a-z_][\w-]*:[a-z_][\w-]*$/i)
    .optional()
    .meta({ default: 'root:root' })
    .describe('names of the user and the group. Without it, an existing file keeps its own'),
  restart: form('unit-invalid', UNIT_NAME)
    .optional()
    .describe('unit of systemd that restarts after the file has changed'),
});

export type WrittenFile = z.output<typeof userFile>;

const NO_HOST = { error: 'os-hosts-invalid' satisfies ProblemCode };
/** kubewright writes the lines for `localhost` and for the API endpoint itself. */
const hostName = z
  .string()
  .refine((text) => isSubdomain(text) && !/^[\d.]+$|^localhost$|\.kubewright\.internal$/.test(text), NO_HOST);
const hostAddress = z.string(NO_HOST).refine((text) => isIPv4Address(text) || isIPv6Address(text), NO_HOST);

/** `os` of the cluster, a pool or a node. */
export const osSchema = z.strictObject({
  packages: z
    .array(packageName)
    .default([])
    .describe(
      "packages of the distribution, from the node's own mirror. A package that you remove from the list stays installed",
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
  files: z
    .record(form('os-file-path-invalid', USER_FILE_PATH), userFile)
    .optional()
    .describe('files by their path on the node. A file that you remove gets its earlier content back, or is deleted'),
  trustedCAs: z
    .array(z.string().refine(isUsablePath, { error: 'secret-path-invalid' satisfies ProblemCode }))
    .optional()
    .describe(
      "PEM files on your workstation with CAs for the node's trust store. A change restarts containerd, and containers keep running",
    ),
  hosts: z
    .record(hostName, z.union([hostAddress, z.array(hostAddress).min(1, NO_HOST)], NO_HOST))
    .optional()
    .describe("names for /etc/hosts, each with an address or a list of addresses. The machine's own lines stay"),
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
    .describe('further runtimes, by the handler that a RuntimeClass names. You install their binaries'),
  defaultRuntime: runtimeName.optional().describe('runtime of pods without a RuntimeClass, instead of runc'),
  config: z
    .string()
    .optional()
    .describe(
      'further settings, as TOML for version 3 of the configuration. A change restarts containerd, and containers keep running',
    ),
});

const NO_PATCH = { error: 'runtime-version-invalid' satisfies ProblemCode };
const patchOf = (component: RuntimeComponent) =>
  z
    .string()
    .refine((text) => isRuntimePatch(component, text), NO_PATCH)
    .optional()
    .describe(
      `a patch release of ${component} ${runtimeMinors[component].join(' or ')}. Without it: the one in the lock file or the bundle, else the one that runs, else kubewright's default`,
    );

/** `spec.containerd`. Locks and bundles have one version of each program, so pools and nodes cannot name any. */
export const clusterContainerdSchema = containerdSchema.extend({
  version: patchOf('containerd'),
  runcVersion: patchOf('runc'),
});

export const registryCaSchema = z
  .string()
  .refine((text) => certificatesIn(text) !== undefined, { error: 'ca-invalid' satisfies ProblemCode })
  .optional()
  .describe(
    'certificates of a private CA in PEM format. Nodes trust them for this registry, also if it is the mirror of another one',
  );

export type ContainerdEntry = z.output<typeof containerdSchema>;
