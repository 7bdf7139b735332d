import { afterEach, expect, it, vi } from 'vitest';
import { artifactRequirements, requireTools } from './requirements.ts';
import { pretendWorkstation } from './testing/pretend-workstation.ts';

afterEach(() => vi.unstubAllEnvs());

it('lists what a machine without any tool lacks, and one command for what Debian has', async () => {
  vi.stubEnv('PATH', '/nonexistent');
  const { missing, command } = await artifactRequirements();
  expect(missing.map(({ tool }) => tool)).toEqual(['go', 'gcc', 'libc', 'pkg-config', 'libseccomp', 'mmdebstrap']);
  expect(command).toBe('apt-get install -y --no-install-recommends gcc libc6-dev pkg-config libseccomp-dev mmdebstrap');
  await expect(requireTools(['go', 'gcc'])).rejects.toMatchObject({
    code: 'program-missing',
    message: 'your workstation lacks go, gcc, which kubewright needs to build artifacts',
    hint:
      'run: apt-get install -y --no-install-recommends gcc; ' +
      'install Go 1.27 or later from go.dev. The packages of Debian are older',
  });
});

it.each([
  ['x64', 'arm64', 'gcc-aarch64-linux-gnu libc6-dev-arm64-cross libseccomp-dev:arm64'],
  ['arm64', 'amd64', 'gcc-x86-64-linux-gnu libc6-dev-amd64-cross libseccomp-dev:amd64'],
] as const)('on %s, names the cross compiler and the libraries for %s', async (own, wanted, packages) => {
  pretendWorkstation('linux', own);
  vi.stubEnv('PATH', '/nonexistent');
  await expect(requireTools(['gcc', 'libc', 'libseccomp'], wanted, 'use --source upstream')).rejects.toMatchObject({
    message: `your workstation lacks gcc, libc, libseccomp, which kubewright needs to build artifacts for ${wanted}`,
    hint:
      `run: dpkg --add-architecture ${wanted} && apt-get update && ` +
      `apt-get install -y --no-install-recommends ${packages}; or use --source upstream`,
  });
});

it('does not take the compiler of a Mac for one that builds for Linux', async () => {
  pretendWorkstation('darwin', 'arm64');
  await expect(requireTools(['gcc'], 'arm64', 'use --source upstream')).rejects.toMatchObject({
    code: 'program-missing',
    hint: 'use --source upstream, or make a bundle on Linux',
  });
});

it('asks for nothing when nothing is needed', async () => {
  vi.stubEnv('PATH', '/nonexistent');
  await expect(requireTools([])).resolves.toBeUndefined();
});
