import { formatPath, type DocumentPath } from './document-path.ts';

const OF_CLUSTER = new RegExp(
  String.raw`^spec\.(${[
    String.raw`(kubernetes|network|dns|kubeProxy|controlPlane|kubelet|endpoint)\..+`,
    String.raw`addons\.(metricsServer\.enabled|loadBalancer|storage)`,
    String.raw`nodes\[\d+\]\.(address|ipv6Address|apiServer\..+)`,
  ].join('|')})$`,
);

/** Whether `adopt` can do without a value for this key, because it reads the setting from the running cluster. */
export const isKnownToCluster = (path: DocumentPath): boolean => OF_CLUSTER.test(formatPath(path));
