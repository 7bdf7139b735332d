import type { AddonAbout } from '../facts/addon-records.ts';
import { slotId, type Slot } from '../../plan/plan.ts';
import type { Action } from '../../actions/action.ts';

export const EXAMPLE_ABOUT: AddonAbout = {
  type: 'chart',
  namespace: 'shop',
  version: '1.0.0',
  needs: [],
  isNetwork: false,
  isBootstrapOnly: false,
  isBundled: false,
  images: [],
  pinned: [],
  hidden: [],
  deleteHooks: [],
  outlasting: [],
};
export const EXAMPLE_BYTES: Slot<'bytes'> = {
  slot: slotId('addon/shop/objects'),
  type: 'bytes',
  secret: true,
  shown: 'the objects of shop',
};

const web = { apiVersion: 'apps/v1', kind: 'Deployment', namespace: 'shop', name: 'web' };
const ofAddon = { addon: 'shop', namespace: 'shop', deadlineSeconds: 600 };
const ofRelease = { release: 'shop', namespace: 'shop', deadlineSeconds: 600 };

export const addonExamples: readonly Action[] = [
  { kind: 'addon-begun', addon: 'shop', about: EXAMPLE_ABOUT, pending: [web], namespace: 'privileged' },
  {
    kind: 'addon-object-absent',
    ...ofAddon,
    object: web,
    path: '/apis/apps/v1/namespaces/shop/deployments/web',
    uid: 'u1',
    unlessApplied: true,
  },
  { kind: 'addon-objects', ...ofAddon, objects: EXAMPLE_BYTES, forces: false, crds: ['carts.example.com'] },
  { kind: 'addon-patched', ...ofAddon, objects: [web], patches: EXAMPLE_BYTES },
  { kind: 'addon-ready', ...ofAddon, workloads: [web], nodesDown: 1, hasOtherWorkers: true },
  { kind: 'addon-recorded', addon: 'shop', state: 'applied', about: EXAMPLE_ABOUT, digest: '0123' },
  {
    kind: 'helm-release',
    ...ofRelease,
    chart: EXAMPLE_BYTES,
    values: EXAMPLE_BYTES,
    secretValues: EXAMPLE_BYTES,
    waits: true,
    forces: false,
    deletable: [],
    takesOver: false,
  },
  { kind: 'helm-release-absent', ...ofRelease, deletable: [], crds: ['carts.example.com'] },
  { kind: 'images-released', images: ['registry.example.com/web:1'] },
];
