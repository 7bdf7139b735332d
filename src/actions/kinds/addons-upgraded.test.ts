import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';

const [OLD, NEW] = ['registry.k8s.io/kube-proxy:v1.36.3', 'registry.k8s.io/kube-proxy:v1.36.30'];
let root: FakeRoot;
beforeEach(() => void (root = new FakeRoot()));
afterEach(() => root.remove());

/**
 * Each file in `pods` is the pod of a node. Like the controller of a DaemonSet, the stand-in replaces a deleted pod,
 * and replaces no pod by itself while a node is down.
 */
function rollBack(nodes: Readonly<Record<string, string>>, { becomes = 'True', image = OLD } = {}) {
  const pods = root.at('pods');
  mkdirSync(pods);
  for (const node of Object.keys(nodes)) writeFileSync(`${pods}/${node}`, `${node}|proxy-${node}|True|${NEW}\n`);
  const states = Object.entries(nodes).map(([node, state]) => `'${node}|${state}'`);
  const isStalled = Object.values(nodes).some((state) => state !== 'True');
  root.standIn('sleep');
  root.standIn('date', `n=$(cat ${root.at('now')} 2> /dev/null || echo 0); echo $((n + 20)) | tee ${root.at('now')}`);
  root.standIn(
    'kubectl',
    `for last; do :; done
replace() { echo "$1|proxy-$1|${becomes}|${image}" > ${pods}/$1; }
case "$*" in
  *' rollout '*) ${isStalled ? 'exit 1' : `for node in $(ls ${pods}); do replace $node; done`} ;;
  *' get nodes '*) printf '%s\\n' ${states.join(' ')} ;;
  *spec.nodeName=*) cat ${pods}/\${last#*=} ;;
  *' get pods '*) cat ${pods}/* ;;
  *' delete '*) replace \${last#proxy-} ;;
  *containers*) printf %s ${OLD} ;;
esac`,
  );
  const images = { 'kube-system/DaemonSet/kube-proxy': OLD };
  const action = {
    kind: 'addons-upgraded',
    images,
    nodeCount: 3,
    config: [],
    dnsConfig: [],
    isRollback: true,
  } as const;
  const { exitCode, output } = root.run([{ role: 'goal', action }]);
  const newer = readdirSync(pods).filter((node) => readFileSync(`${pods}/${node}`, 'utf8').includes(NEW));
  return { exitCode, output, newer, deleted: root.calls().filter((call) => call.includes(' delete ')).length };
}

const WITH_DOWN = { 'cp-1': 'True', 'w-1': 'Unknown', 'w-2': 'True' };

it('leaves the pods to the controller while all nodes are Ready', () =>
  expect(rollBack({ 'cp-1': 'True', 'w-1': 'True' })).toMatchObject({ exitCode: 0, newer: [], deleted: 0 }));

it('rolls back kube-proxy on all other nodes while one is down, without waiting for that one', () => {
  expect(rollBack(WITH_DOWN)).toMatchObject({ exitCode: 0, newer: ['w-1'], deleted: 2 });
  expect(root.calls().filter((call) => call.includes(' rollout '))).toEqual([]);
});

it('accepts an image that an admission webhook has moved to a mirror', () =>
  expect(rollBack(WITH_DOWN, { image: 'mirror.example/kube-proxy:v1.36.3@sha256:ab' }).exitCode).toBe(0));

it('stops at the first node on which the earlier kube-proxy does not get ready', () =>
  expect(rollBack(WITH_DOWN, { becomes: 'False' })).toMatchObject({
    exitCode: 1,
    newer: ['w-1', 'w-2'],
    output: [
      'kubewright: waiting for kube-proxy v1.36.3 to be ready on cp-1',
      'timed out waiting for: kube-proxy v1.36.3 to be ready on cp-1',
    ],
  }));
