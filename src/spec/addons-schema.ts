import * as z from 'zod';
import { isImageName } from '../model/image-name.ts';
import { isIPv4Address } from '../model/ranges.ts';
import type { ProblemCode } from './problem-codes.ts';
import { secret } from './secret-schema.ts';
import { isClusterName } from './value-forms.ts';
import { isCandidate, isRelease } from '../model/kubernetes-version.ts';

const form = (code: ProblemCode, isRight: (text: string) => boolean): z.ZodString =>
  z.string().refine(isRight, { error: code });

const MOST_SECONDS = 3600;
const SECONDS_WRONG = { error: 'addon-timeout-invalid' satisfies ProblemCode };

const name = form('addon-name-invalid', isClusterName);
const path = form('addon-path-invalid', (text) => /^[^\p{Cc}]+$/u.test(text));
const url = form('addon-url-invalid', (text) => /^https?:\/\/[^\s@/?#]+(\/[^\s?#]*)?$/.test(text));
const keys = form('addon-keys-invalid', (text) => /^(?:\\\.|[^.\\[\]])+(?:\.(?:\\\.|[^.\\[\]])+)*$/.test(text));

/** A range with a prefix, or `FIRST-LAST`, as MetalLB takes them. */
function isAddressRange(text: string): boolean {
  const [, address = '', bits = '', last = ''] = /^([^/-]+)(?:\/(\d{1,3})|-(.+))$/.exec(text) ?? [];
  const isIPv6 = (each: string): boolean => each.includes(':') && URL.canParse(`http://[${each}]`);
  if (bits !== '') return isIPv4Address(address) ? Number(bits) <= 32 : isIPv6(address) && Number(bits) <= 128;
  return [address, last].every(isIPv4Address) || [address, last].every(isIPv6);
}

const IDENTITY = /^(apiVersion|kind|metadata(\.name|\.namespace)?)$/;

const ignored = z.strictObject({
  kind: z.string().describe('kind of the objects, such as Deployment'),
  name: z.string().optional().describe('name of one object. By default, all of that kind'),
  fields: z
    .array(keys.refine((text) => !IDENTITY.test(text), { error: 'addon-ignore-identity' satisfies ProblemCode }))
    .describe('keys with dots between them, such as spec.replicas. A list on the way stands for all its items'),
});

const common = {
  namespace: form('namespace-invalid', (text) => /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(text))
    .optional()
    .describe('namespace of objects that name none. kubewright creates it. The default is `default`'),
  needs: z.array(z.string()).default([]).describe('names of charts and manifests that must work first'),
  networkPlugin: z
    .boolean()
    .default(false)
    .describe('with spec.network.plugin: addon, this is the plugin. kubewright installs it before nodes must be Ready'),
  cloudController: z
    .boolean()
    .optional()
    .describe(
      'with spec.cloudProvider: external, this is the controller. kubewright installs it before nodes must take pods',
    ),
  bootstrapOnly: z
    .boolean()
    .default(false)
    .describe('install it once, then leave it to other software, such as Argo CD or Flux'),
  privileged: z
    .boolean()
    .default(false)
    .describe('label the namespace so that Pod Security admits pods with access to their node'),
  wait: z.boolean().default(true).describe('wait until its workloads are ready and its Jobs are complete'),
  timeoutSeconds: z
    .int()
    .min(1, SECONDS_WRONG)
    .max(MOST_SECONDS, SECONDS_WRONG)
    .default(600)
    .describe('limit for each wait'),
  images: z
    .array(form('image-invalid', isImageName))
    .default([])
    .describe('further images for locks and bundles, such as those that an operator starts'),
  ignore: z.array(ignored).default([]).describe('fields that kubewright never sets, because other software owns them'),
};

export const chartSchema = z.strictObject({
  chart: path
    .optional()
    .describe(
      'folder or archive on your workstation, address with oci://, or name in the repository. A preset has its own',
    ),
  repository: url.optional().describe('URL of a chart repository'),
  version: form('chart-version-invalid', (text) => /^v?\d+\.\d+\.\d+(?:-[\w.-]+)?(?:\+[\w.-]+)?$/.test(text))
    .optional()
    .describe('exact version of a chart in a repository or registry'),
  credentials: z
    .strictObject({
      username: z.string().describe('user name for the repository or registry'),
      password: secret.describe('password or access token: { fromFile: PATH } or { fromEnv: NAME }'),
    })
    .optional()
    .describe(
      'credentials of your workstation for the repository or registry. For oci://, the default comes from spec.registries',
    ),
  caFile: path.optional().describe('file with the CA of the repository or registry'),
  plainHttp: z.boolean().default(false).describe('the OCI registry has no TLS'),
  valuesFiles: z.array(path).default([]).describe('files with values. Later ones override earlier ones'),
  values: z
    .record(z.string(), z.json())
    .default({})
    .describe('values of the chart. They override the files, and may contain templates'),
  secretValues: z
    .record(keys, secret)
    .default({})
    .describe('values that plans hide, by their keys with dots between them: { fromFile: PATH } or { fromEnv: NAME }'),
  skipCrds: z.boolean().default(false).describe('leave out the folder crds/ of the chart and of its subcharts'),
  serverSideApply: z
    .boolean()
    .default(true)
    .describe('with false, Helm patches objects as Helm 3 did. For charts that server-side apply rejects'),
  ...common,
});

const release = form('chart-version-invalid', (text) => isRelease(text) && !isCandidate(text));

export const manifestsSchema = z.strictObject({
  path: path.optional().describe('file, folder or kustomization on your workstation'),
  url: url.optional().describe('address of one file, instead of path'),
  version: release
    .optional()
    .describe("with basedOn, the release of Calico to run. The files get the changes of upstream's manifest"),
  basedOn: z
    .strictObject({
      calico: release.describe('the release of Calico in the files. It stays when you change version'),
      apiServer: z.boolean().default(false).describe("the files also have Calico's API server"),
    })
    .optional()
    .describe('marks the files at path as manifests of Calico. adopt --hand-over writes it'),
  upgradeCoreDNSAfter: release
    .optional()
    .describe('with each later release of Kubernetes than this one, CoreDNS in these files gets its image'),
  ...common,
});

/** The keys of `spec.addons` that are no built-in add-ons. */
export const addonSpecsShape = {
  loadBalancer: z
    .strictObject({
      addresses: z
        .array(form('addresses-invalid', isAddressRange))
        .min(1, { error: 'addresses-invalid' satisfies ProblemCode })
        .describe('free addresses in the network of the nodes, such as 192.0.2.240/28 or 192.0.2.240-192.0.2.250'),
    })
    .optional()
    .describe('MetalLB gives addresses to services of the type LoadBalancer'),
  gateway: z
    .strictObject({
      address: form('address-invalid', isIPv4Address)
        .optional()
        .describe('its address, one of those of loadBalancer. By default, any of them'),
    })
    .optional()
    .describe('Traefik serves Ingresses and the routes of one Gateway. Write {} for the defaults'),
  storage: z
    .strictObject({
      path: form('storage-path-invalid', (text) => /^(\/[\w.-]+)+$/.test(text))
        .default('/opt/local-path-provisioner')
        .describe('folder for the volumes on each node'),
    })
    .optional()
    .describe('local-path is the default storage class. Write {} for the defaults'),
  charts: z
    .record(name, chartSchema)
    .default({})
    .describe('Helm charts, by the name of their release. An entry with the name of a preset adds to that preset'),
  manifests: z.record(name, manifestsSchema).default({}).describe('sets of manifests, by a name of your choice'),
};

export type WrittenChart = z.output<typeof chartSchema>;
export type WrittenManifests = z.output<typeof manifestsSchema>;
