import manifest from '../../package.json' with { type: 'json' };

/** The version of this kubewright. */
export const OWN_VERSION: string = manifest.version;
