import { MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import { OWN_CONTAINER, OWN_POD } from '../../model/own-pods.ts';
import { type Word } from '../../shell/quote.ts';
import { askAsKubelet } from '../kubelet-kubectl.ts';
import { shellFile } from '../../shell/shell-file.ts';

const NAME = 'kubewright-trial';
export const TEST_POD_MANIFEST = `${MANIFESTS_DIR}/${NAME}.json`;

export const TEST_POD_SECONDS = 120;
/** The kubelet tries again about every 12 s. A network plugin may fail once or twice after a restart. */
const [MOST_ERRORS, LEAST_SECONDS] = [3, 30];
/** One place for the pod, and one for a pod that the scheduler sends meanwhile. */
const FREE_PLACES = 2;

/**
 * A static pod, so that a worker needs no credentials for it, and no admission plugin makes it pull its image.
 * Calico and Cilium read its mirror pod, which therefore has to pass the cluster's policies.
 */
const manifestOf = (node: string): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: '@NAME@', namespace: 'kube-system', labels: { 'app.kubernetes.io/managed-by': 'kubewright' } },
  spec: {
    ...OWN_POD,
    nodeName: node,
    hostname: NAME,
    tolerations: [{ operator: 'Exists' }],
    terminationGracePeriodSeconds: 1,
    containers: [{ ...OWN_CONTAINER, name: '@NAME@', image: '@IMAGE@' }],
  },
});

const NODE_STATE = 'jsonpath={.status.allocatable.pods} {.status.conditions[?(@.status=="True")].type}';

const get = (...words: readonly Word[]): string => `${askAsKubelet(10, 'get', ...words)} 2> /dev/null`;

/**
 * The kubelet treats a static pod as critical. It admits it under pressure, and ends another pod if the node is full
 * (kubelet/preemption). So both are checked first.
 */
function admissionShell(node: string): string {
  const active = `--field-selector=spec.nodeName=${node},status.phase!=Succeeded,status.phase!=Failed`;
  return `takes_pods() {
  why='its kubelet or containerd does not run'
  systemctl is-active -q kubelet.service && systemctl is-active -q containerd.service || return 1
  why='it gets no answer from the API'
  state=$(${get('node', node, '-o', NODE_STATE)}) && pods=$(${get('pods', '-A', active, '-o', 'name')}) || return 1
  for pressure in DiskPressure MemoryPressure PIDPressure; do
    why="it has the condition $pressure"
    case "$state " in *" $pressure "*) return 1 ;; esac
  done
  why='it is not Ready'
  case "$state " in *' Ready '*) ;; *) return 1 ;; esac
}
has_room() {
  why='it has no room for another pod'
  places=$(printf %s "\${state%% *}" | sed 's/k$/000/')
  [ $(($(printf '%s\\n' "$pods" | grep -vc '^pod/${NAME}-') + ${FREE_PLACES})) -le "$places" ]
}`;
}

export function testPodShell(node: string, image: string): string {
  return shellFile('actions/kinds/test-pod.sh', {
    values: {
      LEAST_SECONDS,
      MOST_ERRORS,
      TEST_POD_NAME: NAME,
      IMAGE: image,
      MANIFESTS_DIR,
      TEST_POD: JSON.stringify(manifestOf(node)),
      TEST_POD_MANIFEST,
      TEST_POD_SECONDS,
    },
    shell: { ADMISSION: admissionShell(node) },
  });
}
