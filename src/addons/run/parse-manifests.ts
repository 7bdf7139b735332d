import { basename } from 'node:path';
import { below, groupOf, type ApiObject } from '../../model/api-object.ts';
import { invalidAddon } from './addon-error.ts';
import { KUSTOMIZATIONS } from './local-files.ts';
import { parseObjects } from './parse-objects.ts';

/** Reads one file of plain manifests. Throws `addon-invalid`, also for files that are meant for another program. */
export function parseManifests(bytes: Buffer, addon: string, file: string): readonly ApiObject[] {
  const reject = (why: string, hint: string): never => {
    throw invalidAddon(addon, `${file} ${why}`, { hint });
  };
  if (basename(file) === 'Chart.yaml')
    reject(
      'belongs to a chart',
      'name its folder under spec.addons.charts, and keep it out of the folders of manifests',
    );
  if (KUSTOMIZATIONS.includes(basename(file)))
    reject(
      'is a kustomization',
      'write its folder as the path, or name that folder in a kustomization.yaml at the path',
    );
  const objects = parseObjects(bytes, { addon, file, isHandWritten: true });
  if (objects.some((object) => groupOf(object) === 'kubewright.dev'))
    reject('is a file of kubewright', 'move the manifests into their own folder');
  if (objects.some((object) => below(object, 'sops', 'mac') !== undefined))
    reject('is encrypted with SOPS', 'decrypt it first');
  return objects;
}

const OF_THE_SERVER = ['uid', 'resourceVersion', 'generation', 'creationTimestamp', 'managedFields'];

/**
 * `kubectl get -o yaml` prints these fields. The API server rejects an apply with those of another
 * cluster or of an older version.
 */
export function withoutServerFields(object: ApiObject): ApiObject {
  const metadata = Object.fromEntries(Object.entries(object.metadata).filter(([key]) => !OF_THE_SERVER.includes(key)));
  return { ...object, metadata: { ...metadata, name: object.metadata.name } };
}
