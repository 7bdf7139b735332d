import { flagPairs } from '../../facts/machine/flag-pairs.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { complainOf } from '../rule.ts';
import { definePreflightRule } from './preflight-rule.ts';

/** Flags whose names do not follow from those of their fields. */
const FIELDS: Readonly<Record<string, string>> = {
  'reserved-cpus': 'reservedSystemCPUs',
  'image-gc-high-threshold': 'imageGCHighThresholdPercent',
  'image-gc-low-threshold': 'imageGCLowThresholdPercent',
  'minimum-image-ttl-duration': 'imageMinimumGCAge',
  'pod-max-pids': 'podPidsLimit',
  'registry-qps': 'registryPullQPS',
  'event-qps': 'eventRecordQPS',
  'resolv-conf': 'resolvConf',
};

/** The kubelet merges these with the file. */
const MERGED = 'feature-gates';

const isFlagOf = (flag: string, field: string): boolean =>
  flag !== MERGED && (FIELDS[flag] === field || flag.replaceAll('-', '') === field.toLowerCase());

function isSame(text: string, value: unknown): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return text === String(value);
  const pairs = text.split(',').map((pair) => pair.replace('<', '='));
  return (
    pairs.length === Object.keys(value).length &&
    Object.entries(value).every(([key, each]) => pairs.includes(`${key}=${String(each)}`))
  );
}

export const kubeletSettingOverridden = definePreflightRule({
  code: 'kubelet-setting-overridden',
  severity: 'warning',
  title: 'a flag of the kubelet overrides a setting of the cluster file',
  why: 'flags have precedence over the configuration file, so the setting has no effect on this node',
  fix:
    'remove the flag from /etc/default/kubelet, ' +
    '/var/lib/kubelet/kubeadm-flags.env or the drop-in of the unit, and restart the kubelet',
  judge: ({ nodes, snapshot, kubeletSettings }) =>
    nodes.flatMap((node) => {
      const [host, settings] = [hostOfNode(snapshot, node.name), Object.entries(kubeletSettings?.(node.name) ?? {})];
      if (host.state !== 'known' || settings.length === 0) return [];
      const flags = flagPairs(host.value.processes.find(({ name }) => name === 'kubelet')?.args ?? []);
      const lines = settings.flatMap(([field, value]) => {
        const [flag, text] = flags.findLast(([name]) => isFlagOf(name, field)) ?? [];
        return text === undefined || isSame(text, value)
          ? []
          : [`the kubelet runs with --${flag}=${text}, and the file has ${field}: ${JSON.stringify(value)}`];
      });
      return complainOf(lines, { node: node.name });
    }),
});
