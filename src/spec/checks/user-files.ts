import type { DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import type { Partly, PartlyClusterFile } from '../salvage.ts';
import type { WrittenFile } from '../system-schema.ts';
import type { Check } from './check.ts';
import { levelsOf } from './system.ts';

const TAKEN: readonly (readonly [paths: RegExp, says: string, fix?: string])[] = [
  [/^\/etc\/hosts$/, 'also has lines of kubewright and of the machine', 'write your names under os.hosts'],
  [/^\/(dev|proc|run|sys|tmp|var\/run)(\/|$)/, 'does not survive a reboot'],
  [/kubewright|^\/etc\/containerd\/config\.toml$/, 'belongs to kubewright'],
  [/^\/etc\/systemd\/system\/(kubelet|containerd)\.service(\.d\/10-kubeadm\.conf)?$/, 'belongs to kubewright'],
  [
    /^\/etc\/kubernetes\/(pki\/|manifests\/(etcd|kube-(apiserver|controller-manager|scheduler))\.)/,
    'belongs to kubeadm',
  ],
  [
    /^\/etc\/kubernetes\/((super-)?admin|(bootstrap-)?kubelet|controller-manager|scheduler)\.conf$/,
    'belongs to kubeadm',
  ],
  [/^\/var\/lib\/kubelet\/((instance-)?config\.yaml$|kubeadm-flags\.env$|pki\/|pods\/)/, 'belongs to the kubelet'],
  [/^\/var\/lib\/(etcd|containerd)(\/|$)/, 'is in a data folder of the cluster'],
  [/^\/etc\/kubernetes\/manifests\/kube-vip\.ya?ml$/, 'belongs to spec.endpoint.kubeVip'],
  [/^\/(etc(\/containerd|\/kubernetes(\/manifests|\/pki)?)?|var\/lib\/kubelet)$/, 'is a folder, not a file in it'],
];

const ANCHORS = /^\/(usr\/local\/share\/ca-certificates|etc\/pki\/ca-trust\/source\/anchors)\//;

const OWN_UNITS = /^((kubelet|containerd)(\.service)?$|kubewright-)/;

/** Each entry of `os.files` has one text, and leaves the files and units of the cluster alone. */
export const checkUserFiles: Check = (file, { isRefused }) => {
  const entries = placedFiles(file);
  const targets = [...new Set(entries.map(({ target }) => target))];
  return entries.flatMap(({ target, written, path }) => {
    const findings: SpecFinding[] = [];
    const inner = targets.find((other) => other.startsWith(`${target}/`));
    const [, taken, fix] = TAKEN.find(([paths]) => paths.test(target)) ?? [];
    const says = inner === undefined ? taken : `is the folder of ${inner}`;
    if (says !== undefined)
      findings.push({ code: 'os-file-taken', path, at: 'key', message: `${target} ${says}`, ...(fix && { fix }) });
    else if (ANCHORS.test(target) && written.restart === undefined)
      findings.push({
        code: 'os-file-untrusted',
        path,
        at: 'key',
        message: `${target} does not enter the trust store`,
      });
    const texts = (['content', 'source', 'secret'] as const).filter(
      (key) => written[key] !== undefined || isRefused([...path, key]),
    );
    if (texts.length !== 1 && !isRefused(path))
      findings.push({
        code: 'os-file-source',
        path,
        at: 'key',
        message: `${target} has ${texts.join(' and ') || 'no text'}`,
      });
    if (OWN_UNITS.test(written.restart ?? ''))
      findings.push({
        code: 'unit-managed',
        path: [...path, 'restart'],
        message: `kubewright restarts ${written.restart} itself`,
      });
    return findings;
  });
};

interface PlacedFile {
  /** The path on the node. */
  readonly target: string;
  readonly written: Partly<WrittenFile>;
  readonly path: DocumentPath;
}

/** The entries of `os.files` of the cluster, the pools and the nodes. */
export function placedFiles(file: PartlyClusterFile): readonly PlacedFile[] {
  return levelsOf(file).flatMap(({ os, under }) =>
    Object.entries(os?.files ?? {}).map(([target, written = {}]) => ({
      target,
      written,
      path: [...under, 'os', 'files', target],
    })),
  );
}
