import { describe, expect, it } from 'vitest';
import { sha256 } from '../../util/sha256.ts';
import { parseDiscovered } from '../../operations/audit/facts/parse-discovered.ts';
import { bareHost } from '../bare-host.ts';
import { parseHost } from '../observe/parse-host.ts';
import { mergeProbes } from '../probe-request.ts';
import { manifestsAnswer } from '../probes/manifests.ts';
import { encoded, recorded, recordedRequests } from '../testing/recorded-answers.ts';
import { componentOf, settingOf } from './components.ts';
import { pathsOf } from './machine-paths.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');

describe('a machine with its own paths, whose etcd does not run', () => {
  const [CONFIG, MANIFEST] = ['/srv/k8s/kubelet.yaml', '/srv/pods/db.yaml'];
  const config = 'staticPodPath: /srv/pods/\nauthentication:\n  x509:\n    clientCAFile: /srv/ssl/ca.pem\n';
  const manifest = 'kind: Pod\nspec:\n  containers:\n  - command:\n    - etcd\n    - --data-dir=/data/etcd\n';
  const processes = `10|20|${base64(['kubelet', '--config', CONFIG, '--kubeconfig=/srv/k8s/node.conf'].join('\0'))}`;
  const ofAudit = parseDiscovered(
    encoded({
      ...recorded('worker'),
      container: '',
      processes: `${processes}|kubelet.service|`,
      kubelet: `${CONFIG}|${config.length}|${base64(config)}`,
      manifests: manifestsAnswer([{ path: MANIFEST, sizeBytes: manifest.length, text: manifest }]),
      marks: '',
      runc: '',
    }),
  );
  const file = (text: string) =>
    ({ type: 'file', sha256: sha256(text), sizeBytes: text.length, mode: '600', owner: 'root:root', text }) as const;
  const ofDeployment = {
    ...parseHost(encoded({ ...recorded('worker'), processes }), mergeProbes(recordedRequests)),
    files: {
      [CONFIG]: file(config),
      [MANIFEST]: file(manifest),
      '/etc/kubernetes/manifests/etcd.yaml': file(manifest.replace('/data', '/unused')),
    },
  };

  it.each([
    ['an audit', ofAudit],
    ['a deployment', ofDeployment],
  ])('has them in the look of %s', (_look, machine) => {
    expect(pathsOf(machine)).toEqual({
      kubeletConfig: CONFIG,
      kubeletKubeconfig: '/srv/k8s/node.conf',
      manifests: '/srv/pods',
      clusterCa: '/srv/ssl/ca.pem',
      etcdData: '/data/etcd',
      adminKubeconfigs: [
        '/srv/k8s/admin.conf',
        '/srv/k8s/super-admin.conf',
        '/etc/kubernetes/admin.conf',
        '/etc/kubernetes/super-admin.conf',
        '/root/.kube/config',
      ],
    });
    expect(settingOf(componentOf(machine, 'etcd'), 'data-dir')?.where).toBe(`${MANIFEST}:6`);
  });
});

it('a recorded control plane of kubewright has the paths that a bare machine will get', () => {
  expect(pathsOf(parseHost(encoded(recorded('control-plane')), mergeProbes(recordedRequests)))).toEqual(
    pathsOf(bareHost('cp-1')),
  );
});
