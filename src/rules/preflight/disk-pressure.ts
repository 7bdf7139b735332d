import { evictionThreshold } from '../../model/eviction-threshold.ts';
import { DATA_DIRS } from '../../model/node-system.ts';
import { shortagesOf } from './disk-full.ts';
import { defineMachineRule } from './preflight-rule.ts';

const GIBIBYTE = 1024 ** 3;
/** The images of a new worker take about this much. */
const IMAGES_BYTES = GIBIBYTE;

const gibibytes = (bytes: number): string => `${(bytes / GIBIBYTE).toFixed(1)} GiB`;

export const diskPressure = defineMachineRule({
  code: 'disk-pressure',
  severity: 'warning',
  title: 'the kubelet will take no pods, because too little of the disk is free',
  why:
    'the default limits of the kubelet are percentages. ' +
    'On a large disk, it reports DiskPressure although many gigabytes are free, and the add-ons never start',
  fix:
    'free space, or set smaller limits in spec.kubelet.config: evictionHard: ' +
    '{ nodefs.available: 5Gi, imagefs.available: 5Gi }, with mergeDefaultEvictionSettings: true',
  judgeMachine: (machine, { kubeletSettings }) => {
    if (shortagesOf(machine).length > 0) return [];
    const { node, preflight } = machine;
    const placeAt = (wanted: string) => preflight.places.find(({ path }) => path === wanted);
    const watched = [
      {
        signal: 'imagefs.available',
        path: DATA_DIRS.containerd,
        movedTo: node.system?.containerdDataDir,
        comingBytes: preflight.isPrepared ? 0 : IMAGES_BYTES,
      },
      { signal: 'nodefs.available', path: DATA_DIRS.kubelet, movedTo: node.system?.kubeletDataDir, comingBytes: 0 },
    ] as const;
    return watched.flatMap(({ signal, path, movedTo, comingBytes }) => {
      const place = placeAt(path) ?? placeAt('/var/lib');
      if (movedTo !== undefined || place?.sizeBytes === undefined) return [];
      const limitBytes = evictionThreshold(kubeletSettings?.(node.name) ?? {}, signal, place.sizeBytes);
      if (place.availableBytes - comingBytes >= limitBytes) return [];
      const images = comingBytes === 0 ? '' : `, and images take ${gibibytes(comingBytes)}`;
      return [
        `${place.path} has ${gibibytes(place.availableBytes)} of ${gibibytes(place.sizeBytes)} free. ` +
          `The limit ${signal} is ${gibibytes(limitBytes)}${images}`,
      ];
    });
  },
});
