import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { AppError } from '../errors/app-error.ts';
import { firstGo } from '../catalogue/go-toolchains.ts';
import { runProgram } from '../process/run-program.ts';
import type { BinaryName } from './artifact.ts';
import type { Architecture } from '../catalogue/architectures.ts';
import { cgoVariables } from './cross-build.ts';
import type { GoModule, ModuleVersion } from './go-module.ts';

export interface GoBuild {
  readonly module: GoModule;
  /** For example `1.27.5`. */
  readonly toolchain: string;
  readonly architecture: Architecture;
  /** Full path for each program. */
  readonly outputs: ReadonlyMap<BinaryName, string>;
  readonly scratch: string;
  readonly signal: AbortSignal;
  readonly onProgress: (phase: 'building', detail: string) => void;
}

/** The used parts of the output of `go mod edit -json`. */
interface GoModFile {
  readonly Go?: string;
  readonly Require?: readonly { readonly Path: string; readonly Version: string }[] | null;
  readonly Replace?:
    | readonly { readonly Old: { readonly Path: string }; readonly New: { readonly Path: string } }[]
    | null;
}

const OLDEST_LANGUAGE = '1.24.0';

/** These variables define where modules come from, how they are verified, and where they are stored. */
const WAY_VARIABLES = [
  'GOPROXY',
  'GONOPROXY',
  'GOSUMDB',
  'GONOSUMDB',
  'GOPRIVATE',
  'GOINSECURE',
  'GOVCS',
  'GOAUTH',
  'GOPATH',
  'GOMODCACHE',
  'GOCACHE',
  'GOCACHEPROG',
] as const;

type WayVariables = Readonly<Record<(typeof WAY_VARIABLES)[number], string>>;

/** A build with the settings that it takes from the user's environment. */
interface SettledBuild extends GoBuild {
  readonly way: WayVariables;
  readonly experiment?: string | undefined;
}

/** Builds programs of one module with one `go build`. Go's own caches let an interrupted build continue. */
export async function buildGo(request: GoBuild): Promise<void> {
  request.onProgress('building', `from source, with Go ${request.toolchain}`);
  const build: SettledBuild = { ...request, way: await checkedWay(request) };
  const own = await ownGoMod(build);
  await writeFile(join(build.scratch, 'go.mod'), wrapperModule(build.module, own));
  if (build.module.ownProgram !== undefined) {
    await mkdir(join(build.scratch, 'program'));
    await writeFile(join(build.scratch, 'program', 'main.go'), build.module.ownProgram);
  }
  const made = join(build.scratch, 'made');
  await mkdir(made);
  const packages = [...build.outputs.keys()].map((name) => packageOf(build.module, name));
  await go({ ...build, experiment: experimentFor(own, build.toolchain) }, [
    'build',
    '-trimpath',
    '-buildvcs=false',
    ...buildFlags(build.module),
    '-o',
    `${made}/`,
    ...packages,
  ]);
  for (const [name, path] of build.outputs) await rename(join(made, programName(packageOf(build.module, name))), path);
}

/** The text of the wrapper's go.mod. Its GODEBUG defaults are those of its language version, as in Kubernetes. */
export function wrapperModule(module: GoModule, own: GoModFile): string {
  const staging =
    module.stagingVersion === undefined
      ? []
      : (own.Replace ?? []).filter(({ New }) => New.Path.startsWith('./')).map(({ Old }) => Old.Path);
  const inherited =
    module.stagingVersion === undefined ? [] : (own.Require ?? []).filter(({ Path }) => !staging.includes(Path));
  const stagingVersion = module.stagingVersion ?? '';
  return [
    'module kubewright.dev/artifact',
    `go ${own.Go ?? OLDEST_LANGUAGE}`,
    ...module.requires.map(({ path, version }) => `require ${path} ${version}`),
    ...inherited.map(({ Path, Version }) => `require ${Path} ${Version}`),
    ...staging.map((path) => `require ${path} ${stagingVersion}`),
    ...staging.map((path) => replaceLine(path, { path, version: stagingVersion })),
    ...Object.entries(module.replaces ?? {}).map(([path, by]) => replaceLine(path, by)),
    '',
  ].join('\n');
}

/**
 * The value of GOEXPERIMENT. Go 1.27 turns on json/v2. kube-openapi of May and June 2026 then uses it, and writes wrong
 * schemas (kube-openapi pull request 616). With those of metrics-server, `kubectl apply` fails in the whole cluster.
 */
export function experimentFor(own: GoModFile, toolchain: string): string | undefined {
  const openApi = own.Require?.find(({ Path }) => Path === 'k8s.io/kube-openapi')?.Version ?? '';
  return /^v0\.0\.0-20260[56]/.test(openApi) && toolchain !== firstGo ? 'nojsonv2' : undefined;
}

/** Go names a program after the last element of its package path, but skips a major version such as `v2`. */
export function programName(packagePath: string): string {
  return /^v\d+$/.test(basename(packagePath)) ? basename(dirname(packagePath)) : basename(packagePath);
}

function replaceLine(path: string, by: ModuleVersion): string {
  return `replace ${path} => ${by.path} ${by.version}`;
}

function buildFlags({ cgo, tags, stamps }: GoModule): readonly string[] {
  const stamped = Object.entries(stamps ?? {}).map(([variable, value]) => `-X ${variable}=${value}`);
  const linker = ['-s', '-w', ...(cgo ? ['-linkmode external', '-extldflags "-static"'] : []), ...stamped].join(' ');
  return [...(tags ? ['-tags', tags.join(' ')] : []), '-ldflags', linker];
}

function packageOf(module: GoModule, name: BinaryName): string {
  const path = module.packages[name];
  if (path === undefined) throw new Error(`module ${module.requires[0].path} has no program ${name}`);
  return path;
}

async function ownGoMod(build: SettledBuild): Promise<GoModFile> {
  const { path, version } = build.module.requires[0];
  const { GoMod } = JSON.parse(await go(build, ['mod', 'download', '-json', `${path}@${version}`])) as {
    readonly GoMod: string;
  };
  // Makes a copy, because the file in the module cache is named `<version>.mod` and is read-only.
  const copy = join(build.scratch, 'own.mod');
  await writeFile(copy, await readFile(GoMod));
  return JSON.parse(await go(build, ['mod', 'edit', '-json', copy])) as GoModFile;
}

/**
 * Reads the user's module settings. The module proxy needs no trust, because the checksum database proves that modules
 * are the published ones.
 */
async function checkedWay(request: GoBuild): Promise<WayVariables> {
  // Settings of `go env -w` apply only to these variables.
  const { GOENV: _off, ...asked } = goVariables(request);
  const answer = await runProgram('go', ['env', '-json', ...WAY_VARIABLES], {
    cwd: request.scratch,
    env: asked,
    signal: request.signal,
  });
  const way = JSON.parse(answer.stdout) as WayVariables;
  if (way.GOSUMDB !== 'off' && way.GONOSUMDB === '' && way.GOPRIVATE === '') return way;
  throw new AppError(
    'artifact-failed',
    'kubewright cannot verify Go modules, because GOSUMDB, GONOSUMDB or GOPRIVATE disables the checksum database',
    {
      hint: 'unset GONOSUMDB and GOPRIVATE, and GOSUMDB=off, in the environment and in `go env`',
    },
  );
}

async function go(build: SettledBuild, args: readonly string[]): Promise<string> {
  const { stdout } = await runProgram('go', args, {
    cwd: build.scratch,
    env: await environment(build),
    signal: build.signal,
  });
  return stdout;
}

async function environment(build: SettledBuild): Promise<Readonly<Record<string, string | undefined>>> {
  // Inside the scratch directory, so that a killed build leaves nothing elsewhere.
  const temporary = join(build.scratch, 'go-tmp');
  await mkdir(temporary, { recursive: true });
  return { ...build.way, ...goVariables(build), GOEXPERIMENT: build.experiment, GOTMPDIR: temporary };
}

/** Go variables that change the output and that no build sets. Unset, each has Go's default. */
const UNSET = [
  'GOEXPERIMENT',
  'GOFIPS140',
  'GO111MODULE',
  'GO_EXTLINK_ENABLED',
  'CGO_CFLAGS',
  'CGO_CPPFLAGS',
  'CGO_CXXFLAGS',
  'CGO_FFLAGS',
  'CGO_LDFLAGS',
];

/**
 * Variables that determine the output of Go. They override the user's environment and `go env -w`; `undefined` unsets a
 * variable. If another toolchain than the installed one is needed,
 * Go downloads it as a module and verifies it in the same way.
 */
export function goVariables({
  module,
  architecture,
  toolchain,
}: Pick<GoBuild, 'module' | 'architecture' | 'toolchain'>): Readonly<Record<string, string | undefined>> {
  return {
    ...Object.fromEntries(UNSET.map((name) => [name, undefined])),
    GOENV: 'off',
    GOFLAGS: '-mod=mod',
    GOWORK: 'off',
    GOTOOLCHAIN: `go${toolchain}`,
    GOOS: 'linux',
    GOARCH: architecture,
    GOAMD64: 'v1',
    GOARM64: 'v8.0',
    CGO_ENABLED: module.cgo ? '1' : '0',
    ...(module.cgo && cgoVariables(architecture)),
  };
}
