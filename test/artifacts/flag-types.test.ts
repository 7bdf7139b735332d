import { expect, it } from 'vitest';
import type { BinaryName } from '../../src/artifacts/artifact.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { typeOfFlag } from '../../src/catalogue/flag-types.ts';
import { flagDefaults } from '../../src/catalogue/program-defaults.ts';
import { CONTROL_PLANE_PROGRAMS } from '../../src/model/control-plane-components.ts';
import { FLAG_FORMS, type FlagType } from '../../src/model/flag-type.ts';
import { runProgram } from '../../src/process/run-program.ts';

/** The program parses the flags, prints its version or its help, and starts nothing. */
async function answerOf(program: BinaryName, ...flags: readonly string[]): ReturnType<typeof runProgram> {
  const made = await ensureArtifacts(release(defaultVersion), [program], { signal: new AbortController().signal });
  return runProgram(made.get(program)!.path, [...flags, '--version'], { expect: 'any' });
}

const IN_HELP: Readonly<Record<string, FlagType>> = {
  '': 'boolean',
  // The help of --seccomp-default has this word in backquotes, so it is printed in the place of the type.
  RuntimeDefault: 'boolean',
  int: 'integer',
  int32: 'int32',
  Level: 'int32',
  float: 'number',
  float32: 'number',
  duration: 'duration',
  portRange: 'ports',
};

it.each(['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet'] as const)(
  'the types of the flags of %s are those of its help',
  async (program) => {
    const lines = (await answerOf(program, '--help')).stdout.matchAll(/^ {1,8}(?:-\w, )?--([\w-]+)(?: (\S+))?/gm);
    const flags = [...lines].filter(([, name]) => name !== 'help' && name !== 'feature-gates');
    expect(flags.length).toBeGreaterThan(50);
    expect(flags.map(([, name]) => [name, typeOfFlag(program, name!)])).toEqual(
      flags.map(([, name, type = '']) => [name, IN_HELP[type]]),
    );
  },
);

it.each(['apiServer', 'controllerManager', 'scheduler'] as const)(
  'the defaults of %s are those of its help',
  async (component) => {
    const { stdout } = await answerOf(CONTROL_PLANE_PROGRAMS[component], '--help');
    const lines = [...stdout.matchAll(/^ +--([\w-]+) .*\(default (true|\d[\w.-]*)\)$/gm)];
    expect(flagDefaults[component]).toEqual(Object.fromEntries(lines.map(([, name, value]) => [name, value])));
  },
);

// Its help has no types.
it('etcd takes a value of the recorded type for each flag', async () => {
  const samples: Partial<Record<FlagType, string>> = { boolean: 'false', integer: '-7', unsigned: '7', duration: '7s' };
  const flags = release(defaultVersion).settings.flags.etcd.flatMap((name) => {
    const type = typeOfFlag('etcd', name);
    const sample = type && samples[type];
    return sample === undefined ? [] : [`--${name}=${sample}`];
  });
  expect(flags.length).toBeGreaterThan(50);
  expect(await answerOf('etcd', ...flags)).toMatchObject({ exitCode: 0 });
});

it.each([
  ['etcd', 'pre-vote', ['yes', 'T', 'tRUE', '']],
  ['etcd', 'quota-backend-bytes', ['8Gi', '1e3', '0x1F', '1_000', '089', '+1', '9223372036854775808']],
  ['etcd', 'heartbeat-interval', ['-1', '0b1']],
  ['etcd', 'grpc-keepalive-timeout', ['1d', '5', '0', '.5h1µs']],
  ['kube-apiserver', 'goaway-chance', ['1e-3', '1%']],
  ['kube-apiserver', 'service-node-port-range', ['30000+100', '30000:32767']],
] as const)('%s and kubewright agree about values of --%s', async (program, name, values) => {
  const { fits } = FLAG_FORMS[typeOfFlag(program, name)!];
  for (const value of values)
    expect(fits(value), value).toBe((await answerOf(program, `--${name}=${value}`)).exitCode === 0);
});
