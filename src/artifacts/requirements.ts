import { isAbsolute } from 'node:path';
import type { Architecture } from '../catalogue/architectures.ts';
import { AppError } from '../errors/app-error.ts';
import { runProgram } from '../process/run-program.ts';
import { usualArchitecture } from './architecture.ts';
import { compilerFor, isCrossBuild } from './cross-build.ts';

/** Tools on this machine that the source `go` needs. */
export type Tool = 'go' | 'gcc' | 'libc' | 'pkg-config' | 'libseccomp' | 'mmdebstrap';

export interface MissingTool {
  readonly tool: Tool;
  /** Debian's package. Go has none, because Debian's version is too old. */
  readonly aptPackage?: string;
}

export interface ArtifactRequirements {
  readonly missing: readonly MissingTool[];
  /** Installs the missing tools that Debian has packages for. */
  readonly command?: string;
}

interface Check {
  readonly aptPackage?: string;
  readonly isThere: () => Promise<boolean>;
}

function checksFor(architecture: Architecture): Readonly<Record<Tool, Check>> {
  const compiler = compilerFor(architecture);
  const packages = isCrossBuild(architecture)
    ? {
        gcc: `gcc-${compiler.replace('-gcc', '').replace('_', '-')}`,
        libc: `libc6-dev-${architecture}-cross`,
        libseccomp: `libseccomp-dev:${architecture}`,
      }
    : { gcc: 'gcc', libc: 'libc6-dev', libseccomp: 'libseccomp-dev' };
  return {
    go: { isThere: () => runs('go', 'version') },
    gcc: { aptPackage: packages.gcc, isThere: () => runs(compiler, '--version') },
    libc: { aptPackage: packages.libc, isThere: () => hasStaticLibrary(compiler, 'libc.a') },
    'pkg-config': { aptPackage: 'pkg-config', isThere: () => runs('pkg-config', '--version') },
    libseccomp: { aptPackage: packages.libseccomp, isThere: () => hasStaticLibrary(compiler, 'libseccomp.a') },
    mmdebstrap: { aptPackage: 'mmdebstrap', isThere: () => runs('mmdebstrap', '--version') },
  };
}

const GO_HINT = 'install Go 1.27 or later from go.dev. The packages of Debian are older';

const allTools: readonly Tool[] = ['go', 'gcc', 'libc', 'pkg-config', 'libseccomp', 'mmdebstrap'];

/** The missing tools for building artifacts, and the exact command that installs them. */
export async function artifactRequirements(
  tools: readonly Tool[] = allTools,
  architecture: Architecture = usualArchitecture(),
): Promise<ArtifactRequirements> {
  const checks = checksFor(architecture);
  const found = await Promise.all(tools.map((tool) => checks[tool].isThere()));
  const missing = tools.filter((_tool, index) => found[index] === false).map((tool) => missingTool(tool, checks[tool]));
  const packages = missing.flatMap(({ aptPackage }) => aptPackage ?? []);
  const foreign = packages.some((name) => name.includes(':'))
    ? `dpkg --add-architecture ${architecture} && apt-get update && `
    : '';
  return {
    missing,
    ...(packages.length > 0 && {
      command: `${foreign}apt-get install -y --no-install-recommends ${packages.join(' ')}`,
    }),
  };
}

/** Throws `program-missing` with that command if a tool is missing. `otherwise` tells how to do without the tools. */
export async function requireTools(
  tools: readonly Tool[],
  architecture: Architecture = usualArchitecture(),
  otherwise?: string,
): Promise<void> {
  if (process.platform !== 'linux' && tools.some((tool) => tool !== 'go'))
    throw new AppError(
      'program-missing',
      `kubewright builds C programs and packs Debian's packages only on Linux, and your workstation runs ${process.platform}`,
      {
        hint: [...(otherwise === undefined ? [] : [otherwise]), 'make a bundle on Linux'].join(', or '),
      },
    );
  const { missing, command: install } = await artifactRequirements(tools, architecture);
  if (missing.length === 0) return;
  const names = missing.map(({ tool }) => tool);
  const hint = [
    ...(install ? [`run: ${install}`] : []),
    ...(names.includes('go') ? [GO_HINT] : []),
    ...(otherwise === undefined ? [] : [`or ${otherwise}`]),
  ].join('; ');
  const what = isCrossBuild(architecture) ? `artifacts for ${architecture}` : 'artifacts';
  throw new AppError(
    'program-missing',
    `your workstation lacks ${names.join(', ')}, which kubewright needs to build ${what}`,
    { hint },
  );
}

function missingTool(tool: Tool, { aptPackage }: Check): MissingTool {
  return { tool, ...(aptPackage !== undefined && { aptPackage }) };
}

async function runs(program: string, ...args: readonly string[]): Promise<boolean> {
  try {
    await runProgram(program, args);
    return true;
  } catch (cause) {
    if (cause instanceof AppError) return false;
    throw cause;
  }
}

/** gcc prints the full path of a library that it finds, and only the name of one that it does not find. */
async function hasStaticLibrary(compiler: string, name: string): Promise<boolean> {
  if (!(await runs(compiler, '--version'))) return false;
  const { stdout } = await runProgram(compiler, [`-print-file-name=${name}`]);
  return isAbsolute(stdout.trim());
}
