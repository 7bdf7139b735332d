import { clusterText, controlPlane, worker } from './cluster-texts.ts';

export const flags = (flag: string, component = 'apiServer'): string =>
  clusterText({ spec: `controlPlane: { ${component}: { extraArgs: { ${flag} } } }` });
export const kubelet = (field: string): string => clusterText({ spec: `kubelet: { config: { ${field} } }` });
export const kubeProxy = (field: string): string => clusterText({ spec: `kubeProxy: { config: { ${field} } }` });
export const nodeKubelet = (field: string): string =>
  clusterText({ nodes: [controlPlane(1), worker(`kubelet: { config: { ${field} } }`)] });
export const spec = (text: string): string => clusterText({ spec: text });
export const network = (range: string): string => clusterText({ spec: `network: { ${range} }` });
export const dns = (settings: string): string => clusterText({ spec: `dns: { ${settings} }` });
export const nodes = (...list: readonly string[]): string => clusterText({ nodes: list });
