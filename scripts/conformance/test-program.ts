import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { goVariables, wrapperModule } from '../../src/artifacts/go-build.ts';
import { kubernetesModule } from '../../src/artifacts/go-module.ts';
import type { Release } from '../../src/catalogue/release.ts';
import { runProgram } from '../../src/process/run-program.ts';

const TESTS = 'k8s.io/kubernetes/test/e2e';
const GINKGO = 'github.com/onsi/ginkgo/v2/ginkgo';
/** The program in upstream's image `nonewprivs`. */
const NNP = 'k8s.io/kubernetes/test/images/nonewprivs';

export const ARCHITECTURE = process.arch === 'arm64' ? 'arm64' : 'amd64';

/** Upstream's tests of one release, as a Go module in a folder. */
export interface TestModule {
  /** The sources of Kubernetes, in Go's cache. */
  readonly sources: string;
  /** Downloads the modules, and returns the number of packages. It compiles nothing. */
  readonly resolve: () => Promise<number>;
  /** Go's cache makes a second build quick. */
  readonly build: () => Promise<Readonly<Record<'tests' | 'ginkgo' | 'nnp', string>>>;
}

/** Uses the same toolchain and versions of modules as source `go`, so both share compiled packages. */
export async function prepareTestModule(release: Release, folder: string): Promise<TestModule> {
  const module = kubernetesModule(release);
  const { GOENV: _off, ...variables } = goVariables({
    module,
    architecture: ARCHITECTURE,
    toolchain: release.goToolchain,
  });
  const env = { ...variables, GOOS: undefined };
  const go = async (...args: readonly string[]): Promise<string> =>
    (await runProgram('go', args, { cwd: folder, env })).stdout;
  await mkdir(folder, { recursive: true });
  const { path, version } = module.requires[0];
  const { GoMod, Dir } = JSON.parse(await go('mod', 'download', '-json', `${path}@${version}`)) as {
    readonly GoMod: string;
    readonly Dir: string;
  };
  await writeFile(join(folder, 'own.mod'), await readFile(GoMod));
  await writeFile(
    join(folder, 'go.mod'),
    wrapperModule(module, JSON.parse(await go('mod', 'edit', '-json', 'own.mod')) as object),
  );
  const stamps = Object.entries(module.stamps ?? {}).map(([variable, value]) => `-X ${variable}=${value}`);
  const [tests, ginkgo, nnp] = [join(folder, 'e2e.test'), join(folder, 'ginkgo'), join(folder, 'nnp')];
  return {
    sources: Dir,
    resolve: async () =>
      new Set(`${await go('list', '-deps', '-test', TESTS)}${await go('list', '-deps', GINKGO)}`.trim().split('\n'))
        .size,
    build: async () => {
      await go(
        'test',
        '-c',
        '-vet=off',
        '-trimpath',
        '-ldflags',
        ['-s', '-w', ...stamps].join(' '),
        '-o',
        tests,
        TESTS,
      );
      await go('build', '-trimpath', '-o', ginkgo, GINKGO);
      await go('build', '-trimpath', '-o', nnp, NNP);
      return { tests, ginkgo, nnp };
    },
  };
}
