import { expect, it } from 'vitest';
import { systemOf, type LabState } from './lab-state.ts';
import { builtSystems } from './lab-systems.ts';
import { rootfsId } from './rootfs.ts';

const pathOf = (id: string): string => `/home/user/.cache/kubewright/entries/${id}/rootfs`;

it('uses the root filesystem that kubewright 0.1.0 built', () => {
  expect(rootfsId()).toBe('lab-rootfs-bookworm-1903277558bd');
});

it('has one root filesystem for each system and kind of machine', () => {
  const ids = builtSystems.flatMap((system) => [false, true].map((isVm) => rootfsId({ system, isVm })));
  expect(new Set(ids).size).toBe(builtSystems.length * 2);
});

it('knows the systems in a lab of kubewright 0.1.0, whose state has only paths', () => {
  const newer = pathOf(rootfsId({ system: 'debian-13', isVm: false }));
  const lab: LabState = { name: 'demo', index: 0, subnet: '10.88.0.0/24', rootfs: newer, machines: [] };
  expect([systemOf(lab), systemOf(lab, {}), systemOf(lab, { rootfs: pathOf(rootfsId()) })]).toEqual([
    'debian-13',
    'debian-13',
    'debian-12',
  ]);
});
