import { onTestFinished } from 'vitest';

/** Until the end of the test, Node reports this system and this processor. */
export function pretendWorkstation(platform: NodeJS.Platform, arch: NodeJS.Architecture): void {
  for (const [name, value] of Object.entries({ platform, arch })) {
    const real = Object.getOwnPropertyDescriptor(process, name) ?? {};
    Object.defineProperty(process, name, { ...real, value });
    onTestFinished(() => void Object.defineProperty(process, name, real));
  }
}
