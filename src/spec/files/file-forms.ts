import type { ControlPlaneFileKey } from '../../model/control-plane-files.ts';

/** `configuration`: any YAML of a plugin. */
export type FileForm =
  | Exclude<ControlPlaneFileKey, 'oidcCA' | 'auditWebhook' | 'tokenWebhook'>
  | 'configuration'
  | 'kubeconfig'
  | 'certificates'
  | 'secret';

export function formOfKey(key: ControlPlaneFileKey): FileForm {
  if (key === 'oidcCA') return 'certificates';
  return key === 'auditWebhook' || key === 'tokenWebhook' ? 'kubeconfig' : key;
}

/** The `kind` that a file must have. */
export const KINDS: Readonly<Partial<Record<FileForm, string>>> = {
  admission: 'AdmissionConfiguration',
  auditPolicy: 'Policy',
  authentication: 'AuthenticationConfiguration',
  authorization: 'AuthorizationConfiguration',
  scheduler: 'KubeSchedulerConfiguration',
  tracing: 'TracingConfiguration',
};

const OF_API_SERVER = ['v1', 'v1beta1', 'v1alpha1'].map((version) => `apiserver.config.k8s.io/${version}`);

/** The versions of each kind that some supported release reads, the newest first (`register.go` of each API). */
export const API_VERSIONS: ReadonlyMap<string, readonly string[]> = new Map([
  ['AdmissionConfiguration', ['apiserver.config.k8s.io/v1', 'apiserver.k8s.io/v1alpha1']],
  ['AuthenticationConfiguration', OF_API_SERVER],
  ['AuthorizationConfiguration', OF_API_SERVER],
  ['KubeSchedulerConfiguration', ['kubescheduler.config.k8s.io/v1']],
  ['Policy', ['audit.k8s.io/v1']],
  ['TracingConfiguration', OF_API_SERVER],
]);

type References = readonly (readonly [field: RegExp, form: FileForm])[];

const WEBHOOK = [/(^|\.)kubeConfigFile$/, 'kubeconfig'] as const;

/** Fields whose values are paths of further files. List positions are left out of a field's name. */
export const REFERENCES: Readonly<Partial<Record<FileForm, References>>> = {
  admission: [[/^plugins\.path$/, 'configuration'], WEBHOOK],
  authorization: [WEBHOOK],
  configuration: [WEBHOOK],
  kubeconfig: [
    [/^(clusters\.cluster\.certificate-authority|users\.user\.client-certificate)$/, 'certificates'],
    [/^users\.user\.(client-key|tokenFile)$/, 'secret'],
  ],
  scheduler: [
    [/^extenders\.tlsConfig\.(caFile|certFile)$/, 'certificates'],
    [/^extenders\.tlsConfig\.keyFile$/, 'secret'],
  ],
};

/** Files that every API server has already: those of kubeadm, and the CAs of the system. */
export const OF_EVERY_API_SERVER = new RegExp(
  String.raw`^/etc/(kubernetes/pki/((front-proxy-)?ca\.crt|(apiserver|apiserver-kubelet-client|` +
    String.raw`front-proxy-client)\.(crt|key))|ssl/certs/ca-(certificates|bundle)\.crt)$`,
);
