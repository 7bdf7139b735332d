/** Where kubewright finds a secret when it needs it. The cluster file contains no secrets. */
export type SecretSource =
  | { readonly from: 'file'; readonly path: string }
  | { readonly from: 'environment'; readonly variable: string };

export interface RegistryLogin {
  readonly username: string;
  readonly password: SecretSource;
}
