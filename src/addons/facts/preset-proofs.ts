import type { PresetKey } from '../../model/addon-spec.ts';
import { OWN_CONTAINER, OWN_POD } from '../../model/own-pods.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { markerFunctions } from '../../shell/markers.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { sectionsOf } from '../../facts/observe/sections.ts';
import { OF_ADMISSION, WITHOUT_WARNINGS } from '../../facts/pod-view/rejection.ts';
import { OWN_DIRECTORY, sectionAnswer, sectionsShell } from '../../facts/section-script.ts';

export const PROOF_SLOT = 'proofs';

/** Why each preset that was tried does not work. Empty if it works. */
export type PresetProofs = Readonly<Partial<Record<PresetKey, string>>>;

export interface ProofRequest {
  readonly presets: readonly PresetKey[];
  /** agnhost, which every node has. */
  readonly image: string;
  /** Letters, digits and `-`. It ends the name of the namespace. */
  readonly id: string;
  readonly gateway: { readonly namespace: string; readonly name: string; readonly service: string };
  readonly seconds: number;
}

export const PROOF_NAMESPACE = 'kubewright-proof';
/** Starts the reason if the proof's own objects were not accepted. */
export const NOT_CREATED = 'its test objects were not created: ';

const LABEL = 'kubewright.dev/proof';
const HOST = 'proof.kubewright.invalid';
const PORT = 9376;

function pod(
  name: string,
  image: string,
  args: readonly string[],
  more: { readonly spec?: object; readonly container?: object } = {},
): object {
  const spec = {
    ...OWN_POD,
    restartPolicy: 'Never',
    terminationGracePeriodSeconds: 0,
    containers: [{ ...OWN_CONTAINER, name, image, args, ...more.container }],
    ...more.spec,
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } }, spec };
}

/** The objects of each proof. Their web server only tells its name, because other machines can reach it. */
function objectsOf({
  presets,
  image,
  gateway,
}: ProofRequest): Readonly<Record<'web' | 'gateway' | 'storage', readonly object[]>> {
  // A pool may have only the one address of the Gateway, so that address proves both presets.
  const type = presets.includes('gateway') ? 'ClusterIP' : 'LoadBalancer';
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web' },
    spec: { type, selector: { app: 'web' }, ports: [{ port: 80, targetPort: PORT }] },
  };
  const routing = {
    parentRefs: [{ name: gateway.name, namespace: gateway.namespace }],
    hostnames: [HOST],
    rules: [{ backendRefs: [{ name: 'web', port: 80 }] }],
  };
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  };
  const mounted = {
    spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  };
  return {
    web: [pod('web', image, ['serve-hostname', `--port=${PORT}`]), service],
    gateway: [
      { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'HTTPRoute', metadata: { name: 'web' }, spec: routing },
    ],
    storage: [
      claim,
      pod('writer', image, ['mounttest', '--new_file_0644=/data/proof', '--file_content=/data/proof'], mounted),
    ],
  };
}

/**
 * The script that uses each preset as an application would, in a namespace of its own.
 * It removes that namespace, and those of killed runs.
 */
export function presetProofScript(request: ProofRequest): string {
  const { presets, id, gateway, seconds } = request;
  const namespace = `${PROOF_NAMESPACE}-${id}`;
  const own = (...words: readonly string[]): string => kubectl('-n', namespace, ...words);
  const objects = objectsOf(request);
  const create = (some: readonly object[]): string =>
    `create ${quote(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: some }))}`;
  const address = (space: string, service: string, field: string): string =>
    `address=$(${kubectl('-n', space, 'get', 'service', service, '-o', `jsonpath={${field}}`)}) && [ -n "$address" ]`;
  const outer = '.status.loadBalancer.ingress[0].ip';
  const ofGateway = address(
    gateway.namespace,
    gateway.service,
    presets.includes('loadBalancer') ? outer : '.spec.clusterIP',
  );
  const shells: Readonly<Record<PresetKey, string>> = {
    storage: `${create(objects.storage)}
written() { [ "$(${own('get', 'pod', 'writer', '-o', 'jsonpath={.status.phase}')})" = Succeeded ]; }
within written || fail "no pod could write to a new volume of the default storage class$(warning)"`,
    gateway: `${create([...objects.web, ...objects.gateway])}
routed() { ${ofGateway} && answers; }
within routed || fail "a new route of the Gateway did not answer at \${address:-any address}$(warning)"`,
    loadBalancer: presets.includes('gateway')
      ? `given() { ${ofGateway}; }\nwithin given || fail 'the service of the Gateway has no address'`
      : `${create(objects.web)}
full() { warning | grep -q 'no available IPs' \
&& [ -n "$(${kubectl('get', 'services', '-A', '-o', `jsonpath={.items[*]${outer}}`)})" ]; }
served() { { ${address(namespace, 'web', outer)} && answers; } || full; }
within served || fail "a new service of the type LoadBalancer did not answer at \${address:-any address}$(warning)"`,
  };
  const remove = `${kubectl('delete', 'namespaces', '--wait=false', '-l', LABEL)} > /dev/null 2>&1`;
  const manifest = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels: { [LABEL]: 'true' } } };
  const sections = presets.map((name) => ({
    name,
    shell: `[ -z "$no_namespace" ] || fail "$no_namespace"\n${shells[name]}`,
  }));
  const listWarnings = own(
    'get',
    'events',
    '--field-selector=type=Warning',
    '--sort-by=.lastTimestamp',
    '-o',
    'jsonpath={range .items[*]}: {.message}{"\\n"}{end}',
  );
  return `${OWN_DIRECTORY}
${markerFunctions}
end=$(($(date +%s) + ${limit(seconds)}))
within() { until "$@"; do [ "$(date +%s)" -lt "$end" ] || return 1; sleep 1; done; }
fail() { printf '%s\\n' "$1"; exit 1; }
create() { said=$(printf %s "$1" | ${own('create', '-f', '-')} 2>&1 > /dev/null) || fail "${NOT_CREATED}$(printf %s "$said" | ${WITHOUT_WARNINGS})"; }
warning() { ${listWarnings} | tail -n 1; }
answers() { case $address in *:*) address="[$address]" ;; esac
  [ "$(curl -sg --noproxy '*' --max-time ${limit(3)} -H 'Host: ${HOST}' "http://$address/")" = web ]; }
clean() { ${remove}; rm -rf "$d"; }
${remove}; trap clean EXIT
no_namespace=$(create ${quote(JSON.stringify(manifest))}) ||
  printf %s "$no_namespace" | grep -qE ${quote(OF_ADMISSION)} || exit 1
${own('create', 'serviceaccount', 'default')} > /dev/null 2>&1
{ ${sectionsShell(sections)}
} | kw_slot ${PROOF_SLOT}`;
}

/** Throws `remote-failed` if the answer does not have the script's format. */
export function parsePresetProofs(answer: string, presets: readonly PresetKey[]): PresetProofs {
  const sections = sectionsOf(answer);
  return Object.fromEntries(
    presets.map((name) => {
      const found = sectionAnswer(sections, name);
      return [name, found?.exitCode === 0 ? '' : found?.output.trim() || 'its proof did not end'];
    }),
  );
}
