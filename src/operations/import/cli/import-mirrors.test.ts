import { expect, it } from 'vitest';
import { HOSTS, imported } from '../testing/import-bench.ts';

const importOf = (...lines: readonly string[]) =>
  imported({ 'hosts.ini': HOSTS, 'group_vars/all.yml': lines.join('\n') });

it('converts one server for each registry, and the mirror for files', async () => {
  const { spec, report } = await importOf(
    'kube_image_repo: k8s.mirror.example',
    'docker_image_repo: docker.mirror.example',
    'quay_image_repo: quay.mirror.example',
    'github_image_repo: ghcr.mirror.example',
    'gcr_image_repo: gcr.io',
    'files_repo: https://files.mirror.example',
    'kubeadm_download_url: "{{ files_repo }}/dl.k8s.io/release/v{{ kube_version }}/bin/linux/{{ image_arch }}/kubeadm"',
    'runc_download_url: "{{ files_repo }}/runc/{{ image_arch }}"',
  );
  expect(spec?.['registries']).toEqual({
    'registry.k8s.io': { mirrors: ['https://k8s.mirror.example'] },
    'docker.io': { mirrors: ['https://docker.mirror.example'] },
    'quay.io': { mirrors: ['https://quay.mirror.example'] },
    'ghcr.io': { mirrors: ['https://ghcr.mirror.example'] },
  });
  expect(spec?.['distribution']).toEqual({ fileMirror: 'https://files.mirror.example' });
  expect(report).toMatch(/converted: .*kubeadm_download_url/s);
  expect(report.match(/left out: \w+/g)).toEqual(['left out: runc_download_url']);
  expect(report).toContain('your workstation downloads binaries from spec.distribution.fileMirror');
});

it.each([
  ['http://harbor.example:5000', false],
  ['https://harbor.example:5000', true],
])('converts a project of %s, and finds the mirror for files in a URL', async (origin, isUnverified) => {
  const { spec } = await importOf(
    'registry_host: harbor.example:5000',
    'kube_image_repo: "{{ registry_host }}/k8s"',
    'containerd_registries_mirrors:',
    `- { prefix: "{{ registry_host }}", mirrors: [{ host: "${origin}", skip_verify: true }] }`,
    'github_url: https://files.example/all/github.com',
  );
  const mirrors = [`${origin}/v2/k8s`];
  expect(spec).toMatchObject({
    registries: { 'registry.k8s.io': { mirrors, ...(isUnverified && { unverifiedMirrors: mirrors }) } },
    distribution: { fileMirror: 'https://files.example/all' },
  });
});

it("takes neither a password, nor a publisher's own address, nor what only Ansible knows", async () => {
  const { spec, text, report } = await importOf(
    'files_repo: https://me:kH7secret@files.example',
    'kube_image_repo: me:kH7secret@k8s.example',
    'github_url: https://github.com',
    'docker_image_repo: "{{ a | default(b) }}"',
  );
  expect([spec?.['distribution'], spec?.['registries']]).toEqual([undefined, undefined]);
  expect(text + report).not.toContain('kH7secret');
});

it('leaves out the URLs below a mirror that it leaves out', async () => {
  const { report } = await importOf(
    'files_repo: https://me:kH7secret@files.example',
    'github_url: "{{ files_repo }}/github.com"',
  );
  expect(report).toMatch(/left out: .*github_url/);
  expect(report).not.toContain('downloads binaries from spec.distribution.fileMirror');
});

it.each([
  ['host: https://192.0.2.80/v2/hub', ['path']],
  ['host: https://192.0.2.80/v2/hub, override_path: true', []],
  ['host: https://192.0.2.80, override_path: true', ['override_path']],
])('blames only what the mirror { %s } says', async (mirror, parts) => {
  const { report } = await importOf(`containerd_registries_mirrors: [{ prefix: docker.io, mirrors: [{ ${mirror} }] }]`);
  expect([...report.matchAll(/left out: .*\((\w+) of item 1\)/g)].map(([, part]) => part)).toEqual(parts);
  expect(/Add\s+override_path:\s+true/.test(report)).toBe(parts[0] === 'path');
});
