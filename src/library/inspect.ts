import { resolve } from 'node:path';
import { parseAuditHost } from '../app/audit/parse-audit-host.ts';
import { checkAccessFiles } from '../app/audit/check-access.ts';
import type { OpenAudit } from '../app/audit/open-audit.ts';
import type { Verbs } from '../app/verbs.ts';
import type { AuditHosts, Cluster, Options, Report, Status } from './api.ts';
import type { Call } from './call.ts';
import { call } from './call.ts';
import { checkAuditHosts, checkedCluster } from './check-arguments.ts';
import { openCluster } from './clusters.ts';

export function status(verbs: Verbs, cluster: Cluster, options: Options = {}): Promise<Status> {
  return call(options, async (running) => {
    await using open = await openCluster(verbs, cluster, running, 'look');
    return await (await verbs.status()).clusterStatus({ cluster: open.loaded.cluster, fleet: open.fleet, reach: open.reach, signal: running.signal });
  });
}

export function verify(verbs: Verbs, cluster: Cluster, options: Options = {}): Promise<Report> {
  return call(options, async (running) => {
    await using open = await openCluster(verbs, cluster, running, 'look');
    return await (await verbs.verify()).verifyCluster({ cluster: open.loaded.cluster, fleet: open.fleet, signal: running.signal, onProgress: running.onProgress });
  });
}

export function audit(verbs: Verbs, target: Cluster | AuditHosts, options: Options = {}): Promise<Report> {
  return call(options, async (running) => {
    await using open = await (hasHosts(target) ? openHosts(verbs, target, running) : openMachinesOf(verbs, target, running));
    return await (await verbs.audit()).auditCluster({ reach: open.reach, signal: running.signal, onProgress: running.onProgress });
  });
}

const hasHosts = (target: unknown): target is AuditHosts => typeof target === 'object' && target !== null && 'hosts' in target;

async function openHosts(verbs: Verbs, target: AuditHosts, { hardSignal, sudoPassword }: Call): Promise<OpenAudit> {
  checkAuditHosts(target);
  const { hosts, identityFile, knownHostsFile } = target;
  const named = hosts.map(({ user = 'root', address }) => parseAuditHost(`${user}@${address}`));
  const access = { ...(identityFile !== undefined && { identityFile: resolve(identityFile) }), ...(knownHostsFile !== undefined && { knownHostsFile: resolve(knownHostsFile) }) };
  checkAccessFiles(access);
  return (await verbs.audit()).openAuditHosts(named, { ...access, sudoPassword }, hardSignal);
}

async function openMachinesOf(verbs: Verbs, given: Cluster, { signal, hardSignal, sudoPassword }: Call): Promise<OpenAudit> {
  const { path, text } = checkedCluster(given);
  const { cluster } = await (await verbs.clusterFile()).readClusterFile(path, signal, { text, isDialled: true });
  return (await verbs.audit()).openAuditCluster(cluster, { sudoPassword }, hardSignal);
}
