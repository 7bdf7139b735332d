import { error, form, notice, warning } from './problem-code-entry.ts';

/** The part of `problemCodes` for charts, manifests and presets. */
export const addonProblemCodes = {
  'addon-name-invalid': form(
    'is not a name for an add-on',
    'it names a release of Helm and a ConfigMap',
    'at most 40 lower-case letters, digits and "-", starting and ending with a letter or digit',
  ),
  'addon-name-taken': error(
    'a chart and manifests have the same name',
    'needs and --allow could mean either',
    'rename one of them',
  ),
  'addon-source': error(
    'an add-on does not have exactly one source',
    'kubewright must find the same files in every run',
    'write chart: PATH, or chart: NAME with repository and version, or chart: oci://... with version. For manifests, write path or url',
  ),
  'addon-needs': error(
    'the needs of an add-on cannot be met',
    'kubewright installs an add-on after all that it needs',
    'name only other entries of charts and manifests, without a cycle',
  ),
  'plugin-untested': notice(
    'the CNI plugin is not tested with this Kubernetes',
    'upstream tests each release with a few minor versions',
    'give a new cluster the tested Kubernetes, or write a newer version of the plugin under spec.addons.charts',
  ),
  'plugin-api-one-node': warning(
    'the CNI plugin reaches the API through one node',
    'if that node fails, the plugin loses the API on all nodes. kubewright creates no such cluster with several control planes',
    "remove the host and the port, so that the plugin uses each node's own proxy. Calico without kube-proxy needs the address of a load balancer",
  ),
  'plugin-api-virtual': notice(
    'the CNI plugin reaches the API through the virtual IP',
    'otherwise only outside clients use the virtual IP. With this value, its failure can stop the pod network',
    "remove the host and the port, so that the plugin uses each node's own proxy. Calico without kube-proxy needs this value",
  ),
  'plugin-value-contradicts': warning(
    'a value of the CNI plugin contradicts another key of the file',
    'the preset derives this value from that key, and the rest of the cluster follows the key',
    'remove the value, or change the key',
  ),
  'addon-network': error(
    'the file does not have exactly one CNI plugin',
    'nodes become Ready only with one',
    'write spec.network.plugin: addon, and networkPlugin: true in one entry',
  ),
  'addon-preset-namespace': error(
    'an entry gives a preset another namespace',
    'verify and the other presets look for it in its own',
    'remove it',
  ),
  'addon-path-invalid': form(
    'is empty or has control characters',
    'it names a file or a chart',
    'a path, which is relative to the cluster file',
  ),
  'addon-url-invalid': form(
    'is not a plain URL',
    'plans and locks show it, so it must not contain credentials',
    'https://HOST/PATH. For an OCI registry, write chart: oci://REGISTRY/PATH and no repository',
  ),
  'addon-keys-invalid': form(
    'is not a path of keys',
    'it names one field',
    'keys with dots between them, like auth.password. Write \\. for a dot in a key',
  ),
  'addon-keys-overlap': error(
    'a secret value is below another one',
    'a key holds either a text or further keys, so the chart would get only one of them',
    'remove one of them',
  ),
  'addon-ignore-identity': form(
    'names the object itself',
    'an object needs its kind, name and namespace',
    'a field like spec.replicas or metadata.annotations',
  ),
  'addon-timeout-invalid': form('is not between 1 and 3600', 'it limits a wait', 'a number of seconds, like 600'),
  'chart-version-invalid': form(
    'is not an exact version',
    'a range could mean another chart in every run',
    'a version like 1.2.3',
  ),
  'namespace-invalid': form(
    'is not the name of a namespace',
    'Kubernetes rejects it',
    'at most 63 lower-case letters, digits and "-"',
  ),
  'image-invalid': form(
    'is not the name of an image',
    'kubewright asks its registry for it',
    'a name like registry.example.com/app:1.2',
  ),
  'addresses-invalid': form(
    'is not a range of addresses',
    'MetalLB gives them to services',
    'ADDRESS/PREFIX or FIRST-LAST',
  ),
  'addresses-unusable': error(
    'a range of the load balancer is empty or not free',
    'MetalLB gives each of its addresses to a service',
    'write a range that nothing else uses, with the lower address first',
  ),
  'gateway-address-outside': warning(
    'the load balancer lacks the address of the Gateway',
    'Traefik would wait for that address in vain',
    'add it to spec.addons.loadBalancer.addresses, or write one of those',
  ),
  'storage-path-invalid': form(
    'is not a plain absolute path',
    'nodes keep the volumes there',
    'a folder like /srv/volumes',
  ),
};
