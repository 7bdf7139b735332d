import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { acceptedTokens, type AcceptedTokens } from '../model/token-issuers.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, planOn, type Hooks } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { powerUp } from './mishaps.ts';
import { readyOf, withApps, withoutPods } from './pods/pod-state.ts';
import { settleWorld } from './sim-controllers.ts';
import { changePods } from './sim-pods.ts';
import { SimWorld } from './sim-world.ts';
import { fileWith } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 300_000 });

const [USUAL, NEW] = ['https://kubernetes.default.svc.cluster.local', 'https://id.example.com'];
const fileOf = (flags: string, { planes = 3 } = {}) =>
  fileWith(
    `controlPlane: { apiServer: { extraArgs: { ${flags} } } }`,
    Array.from({ length: planes }, (_, index) => controlPlane(index + 1)),
  );
const [plain, withIssuer] = [fileOf(''), fileOf(`service-account-issuer: ${NEW}`)];
type File = typeof plain;

async function deploy(file: File): Promise<SimWorld> {
  const world = new SimWorld(file.cluster, new VirtualClock());
  await applyOn(world, file);
  return world;
}
const deployed = await deploy(plain);

function serversOf(world: SimWorld): readonly AcceptedTokens[] {
  return [...world.machines.values()].flatMap((machine) => {
    const words = machine.command('kube-apiserver').map((word) => /^--([^=]+)=(.*)$/.exec(word) ?? []);
    const flags = words.map(([, name = '', value = '']) => ({ name, value }));
    return flags.length === 0 ? [] : [acceptedTokens(flags, 'cluster.local')];
  });
}

/** A world with a running pod. An API server that rejects one of its tokens is a violation. */
class Pods {
  readonly world: SimWorld;

  constructor(world: SimWorld = copyWorld(deployed, plain.cluster)) {
    this.world = world;
    const app = { name: 'operator', namespace: 'shop', replicas: 1, memoryMiB: 100, nodes: ['cp-1'] };
    changePods(world, (state) => withApps(state, app));
    if (readyOf(world.cluster!.pods!, app) === 0) throw new Error('the pod has not started');
  }

  /** Returns the steps that restart an API server. */
  async apply(file: File, onRecord: Hooks['onRecord'] = () => undefined): Promise<readonly string[]> {
    const { records } = await applyOn(this.world, file, { onRecord });
    const started = records.flatMap((record) => (record.type === 'step.started' ? [record.step] : []));
    return started.filter((id) => /kube-apiserver$|issuer$/.test(id));
  }
}

const IN_TURN = ['cp-1/kube-apiserver', 'cp-2/kube-apiserver', 'cp-3/kube-apiserver'];

/** What is left to do or went wrong, and the issuers on which all API servers agree. */
async function stateOf({ world }: Pods, file: File) {
  const { plan, json } = await planOn(world, file);
  const issuers = new Set(serversOf(world).map((server) => server.issuers.join(' ')));
  return [world.violations, plan.steps, json.settings, [...issuers]];
}

const settledWith = (issuers: readonly string[]) => [[], [], undefined, [issuers.join(' ')]];

it('all API servers accept a new issuer before one signs with it, and the old one stays accepted', async () => {
  const pods = new Pods();
  const steps = await pods.apply(withIssuer);
  expect(await stateOf(pods, withIssuer)).toEqual(settledWith([NEW, USUAL]));
  expect(steps).toEqual(['cp-2/accept-issuer', 'cp-3/accept-issuer', ...IN_TURN]);
  expect(await pods.apply(plain)).toEqual(IN_TURN);
  expect(await stateOf(pods, plain)).toEqual(settledWith([USUAL, NEW]));
});

it('a control plane that joins in the same run accepts both', async () => {
  const file = fileOf(`service-account-issuer: ${NEW}`, { planes: 4 });
  const pods = new Pods(copyWorld(deployed, file.cluster));
  await pods.apply(file);
  expect(await stateOf(pods, file)).toEqual(settledWith([NEW, USUAL]));
});

it('the old file keeps the tokens of an interrupted change valid', async () => {
  const pods = new Pods();
  await pods.apply(withIssuer, ({ operator }) => {
    if (serversOf(pods.world)[0]?.issuers[0] === NEW) operator.kill();
  });
  await pods.apply(plain);
  expect(await stateOf(pods, plain)).toEqual(settledWith([USUAL, NEW]));
});

it('no API server signs with the new issuer while a control plane is down', async () => {
  const pods = new Pods();
  pods.world.machine('cp-3').cut();
  settleWorld(pods.world);
  await pods.apply(withIssuer);
  await pods.apply(withIssuer);
  powerUp(pods.world);
  await pods.apply(withIssuer);
  expect(await stateOf(pods, withIssuer)).toEqual(settledWith([NEW, USUAL]));
});

it('the issuer stays an audience next to those of the file', async () => {
  const [pods, file] = [new Pods(), fileOf('api-audiences: sts.example.com')];
  expect(await pods.apply(file)).toEqual(IN_TURN);
  expect(await stateOf(pods, file)).toEqual(settledWith([USUAL]));
});

it('a new cluster gets only the values of its file, and other audiences replace them only with an overlap', async () => {
  const of = (audiences: string) =>
    fileOf(`service-account-issuer: ${NEW}, api-audiences: '${audiences}'`, { planes: 1 });
  const pods = new Pods(await deploy(of('a')));
  expect(await stateOf(pods, of('a'))).toEqual(settledWith([NEW]));
  await expect(planOn(pods.world, of('b'))).rejects.toMatchObject({
    details: [expect.stringContaining('First apply api-audiences: b,a')],
  });
  await pods.apply(of('b,a'));
  expect(await stateOf(pods, of('b,a'))).toEqual(settledWith([NEW]));
  changePods(pods.world, (state) => withoutPods(state, state.pods));
  await pods.apply(of('b'));
  expect(pods.world.violations).toEqual([]);
  expect(serversOf(pods.world)).toEqual([{ issuers: [NEW], audiences: ['b'] }]);
});
