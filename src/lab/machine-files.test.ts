import { expect, it } from 'vitest';
import { parse } from 'yaml';
import type { LabState } from './lab-state.ts';
import { identityFiles, type BuiltMachine } from './machine-files.ts';

const LAB: LabState = { name: 'demo', index: 3, subnet: '10.88.3.0/24', rootfs: '/cache/rootfs', machines: [] };
const MACHINE: BuiltMachine = { name: 'cp-1', role: 'control-plane', address: '10.88.3.11', system: 'debian-12' };

const ownFiles = (machine: BuiltMachine): Record<string, string> =>
  Object.fromEntries(Object.entries(identityFiles(LAB, machine)).filter(([, content]) => content !== ''));
const masks = (machine: BuiltMachine): readonly string[] =>
  Object.entries(identityFiles(LAB, machine)).flatMap(([path, content]) => (content === '' ? [path] : []));

it('makes a machine itself: name, hosts, resolver and network', () => {
  expect(ownFiles(MACHINE)).toMatchInlineSnapshot(`
    {
      "etc/hostname": "cp-1
    ",
      "etc/hosts": "127.0.0.1 localhost
    127.0.1.1 cp-1
    ",
      "etc/resolv.conf": "nameserver 10.88.3.1
    ",
      "etc/systemd/network/10-host0.network": "[Match]
    Name=host0

    [Network]
    Address=10.88.3.11/24
    Gateway=10.88.3.1
    LinkLocalAddressing=no
    IPv6AcceptRA=no
    ",
      "etc/systemd/system/systemd-udev-trigger.service.d/lab.conf": "[Service]
    ExecStart=
    ExecStart=-udevadm trigger --action=add --subsystem-match=net
    ",
      "etc/tmpfiles.d/lab.conf": "d /sys/fs/bpf
    ",
    }
  `);
});

it('leaves resolv.conf to the resolver of an imitated system', () => {
  expect(Object.keys(ownFiles({ ...MACHINE, system: 'rocky-9-like' }))).toEqual([
    'etc/hostname',
    'etc/hosts',
    'etc/NetworkManager/system-connections/host0.nmconnection',
    'etc/systemd/system/systemd-udev-trigger.service.d/lab.conf',
    'etc/tmpfiles.d/lab.conf',
  ]);
  expect(Object.keys(ownFiles({ ...MACHINE, system: 'ubuntu-24.04-like' }))).toEqual([
    'etc/hostname',
    'etc/hosts',
    'etc/netplan/50-cloud-init.yaml',
    'etc/systemd/system/systemd-udev-trigger.service.d/lab.conf',
    'etc/tmpfiles.d/lab.conf',
  ]);
});

it('gives a virtual machine swap, and the address on its own kind of link', () => {
  const files = identityFiles(LAB, { ...MACHINE, system: 'ubuntu-24.04-like', isVm: true });
  expect(files['etc/fstab']).toMatch(/ none swap /);
  expect(parse(files['etc/netplan/50-cloud-init.yaml']!)).toMatchObject({
    network: { ethernets: { eth0: { addresses: ['10.88.3.11/24'] } } },
  });
});

it("masks settings of the host's kernel in a container, but not in a virtual machine", () => {
  expect(masks(MACHINE)).toEqual(
    expect.arrayContaining(['etc/sysctl.d/50-pid-max.conf', 'etc/systemd/system/systemd-binfmt.service']),
  );
  expect(masks({ ...MACHINE, isVm: true })).toEqual([]);
});
