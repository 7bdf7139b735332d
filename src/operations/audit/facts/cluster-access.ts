import { answersAt, hostOfServer, serverAt } from '../../../facts/machine/addresses.ts';
import { componentOf, valueOf, type MachineComponent } from '../../../facts/machine/components.ts';
import { pathsOf } from '../../../facts/machine/machine-paths.ts';
import type { Discovered } from './parse-discovered.ts';

const DEFAULT_PORT = '6443';

/** How to reach a control plane's API server and etcd from its own shell. */
export interface ClusterAccess {
  /** The API server on this machine. The server in a kubeconfig may be on another machine, or dead. */
  readonly server: string;
  /** kubewright tries them in this order. */
  readonly kubeconfigs: readonly string[];
  readonly etcd: EtcdAccess | undefined;
}

export interface EtcdAccess {
  readonly endpoints: string;
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  /** Process of the etcd member on this machine. Its image contains an etcdctl. */
  readonly pid: number | undefined;
}

/** Undefined if no API server runs. */
export function clusterAccess(found: Discovered): ClusterAccess | undefined {
  const apiServer = componentOf(found, 'kube-apiserver');
  if (apiServer?.process === undefined) return undefined;
  return {
    server: serverOf(apiServer),
    kubeconfigs: pathsOf(found).adminKubeconfigs,
    etcd: etcdAccess(apiServer, componentOf(found, 'etcd')),
  };
}

function serverOf(apiServer: MachineComponent): string {
  return serverAt(answersAt(valueOf(apiServer, 'bind-address')), valueOf(apiServer, 'secure-port') ?? DEFAULT_PORT);
}

function etcdAccess(apiServer: MachineComponent, etcd: MachineComponent | undefined): EtcdAccess | undefined {
  const [caFile, certFile, keyFile] = ['etcd-cafile', 'etcd-certfile', 'etcd-keyfile'].map((flag) =>
    valueOf(apiServer, flag),
  );
  const endpoints = (etcd?.process && beside(etcd)) ?? valueOf(apiServer, 'etcd-servers');
  if (caFile === undefined || certFile === undefined || keyFile === undefined || endpoints === undefined)
    return undefined;
  return { endpoints, caFile, certFile, keyFile, pid: etcd?.process?.pid };
}

function beside(etcd: MachineComponent): string | undefined {
  const urls = (valueOf(etcd, 'listen-client-urls') ?? '').split(',').filter((url) => url !== '');
  const url = urls.find((each) => each.includes('//127.')) ?? urls[0];
  if (url === undefined) return undefined;
  const bound = hostOfServer(url);
  // Certificates have no name for "all addresses".
  return answersAt(bound) === bound ? url : url.replace(/\/\/.*(?=:\d+)/, `//${answersAt(bound)}`);
}
