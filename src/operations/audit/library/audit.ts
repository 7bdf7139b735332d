import { resolve } from 'node:path';
import { parseNamedHost } from '../../../app/fleet/parse-named-host.ts';
import { checkAccessFiles } from '../../../app/fleet/check-access.ts';
import type { OpenAudit } from '../../../app/fleet/open-named-hosts.ts';
import type { Verbs } from '../../../app/verbs.ts';
import type { AuditHosts, Cluster, Options, Report } from '../../../library/api.ts';
import { call, type Call } from '../../../library/call.ts';
import { checkAuditHosts, checkedCluster } from '../../../library/check-arguments.ts';

export function audit(verbs: Verbs, target: Cluster | AuditHosts, options: Options = {}): Promise<Report> {
  return call(options, async (running) => {
    await using open = await (hasHosts(target)
      ? openHosts(verbs, target, running)
      : openMachinesOf(verbs, target, running));
    return await (
      await verbs.audit()
    ).auditCluster({ reach: open.reach, signal: running.signal, onProgress: running.onProgress });
  });
}

const hasHosts = (target: unknown): target is AuditHosts =>
  typeof target === 'object' && target !== null && 'hosts' in target;

async function openHosts(verbs: Verbs, target: AuditHosts, { hardSignal, sudoPassword }: Call): Promise<OpenAudit> {
  checkAuditHosts(target);
  const { hosts, identityFile, knownHostsFile } = target;
  const named = hosts.map(({ user = 'root', address }) => parseNamedHost(`${user}@${address}`));
  const access = {
    ...(identityFile !== undefined && { identityFile: resolve(identityFile) }),
    ...(knownHostsFile !== undefined && { knownHostsFile: resolve(knownHostsFile) }),
  };
  checkAccessFiles(access);
  return (await verbs.audit()).openNamedHosts(named, { ...access, sudoPassword }, hardSignal);
}

async function openMachinesOf(
  verbs: Verbs,
  given: Cluster,
  { signal, hardSignal, sudoPassword }: Call,
): Promise<OpenAudit> {
  const { path, text } = checkedCluster(given);
  const { cluster } = await (await verbs.clusterFile()).readClusterFile(path, signal, { text, isDialled: true });
  return (await verbs.audit()).openAuditCluster(cluster, { sudoPassword }, hardSignal);
}
