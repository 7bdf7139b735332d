import { RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { RECORD_INPUTS } from '../../shell/remote-paths.ts';
import { proxyDropIn } from './outbound-proxy.ts';
import type { NodeFile } from '../documents/patches.ts';
import { REGISTRIES_DIR } from './registries.ts';
import type { Features } from '../../model/features.ts';
import { CONTAINERD_CONFIG, DROP_INS_DIR, OWN_DROP_IN } from '../../facts/machine/runtime-config.ts';
import type { NodeSystem } from '../../model/node-system.ts';
import { TRUSTED_CA_LIST } from '../../shell/trust-store.ts';

export const CONTAINERD_UNIT = 'containerd.service';
export const UNIT_PATH = `/etc/systemd/system/${CONTAINERD_UNIT}`;
const INPUTS = [CONTAINERD_CONFIG, UNIT_PATH, '/usr/local/bin/containerd'];

/** What the cluster file says about the runtime of one node. */
interface RuntimeChoices extends Pick<ClusterWide, 'proxy'> {
  readonly system?: NodeSystem;
}

/** The files that the runtime is started with. Other software restarts containerd for its own drop-ins. */
export function containerdInputs({ proxy, system }: RuntimeChoices): readonly string[] {
  return [
    ...INPUTS,
    ...(proxy === undefined ? [] : [proxyDropIn(CONTAINERD_UNIT)]),
    ...(system?.containerdConfig === undefined ? [] : [OWN_DROP_IN]),
    ...(system?.trustedCAs === undefined ? [] : [TRUSTED_CA_LIST]),
  ];
}

/** containerd follows only the imports that its main file names. */
const IMPORTS = `imports = ['${DROP_INS_DIR}/*.toml']`;

/** The main file as earlier versions of kubewright wrote it. */
export const withoutImports = (text: string): string => text.replace(`${IMPORTS}\n`, '');

/** Properties of a host that decide the files of its runtime. */
interface RuntimeTraits {
  readonly platform: Pick<HostTraits['platform'], 'hasCapSysResource' | 'openFilesHardLimit'>;
}

const OPEN_FILES = 1_048_576;

/**
 * By default, containerd records an unpacked layer before its files are on the disk. After a power cut, it keeps using
 * the empty files. The first service unpacks for imports and new containers, and the second one for pulls.
 * Releases before 2.3.9 ignore the second key.
 */
const SYNCED_IMAGES = ['io.containerd.service.v1.diff-service', 'io.containerd.transfer.v1.local'].flatMap((plugin) => [
  `[plugins.'${plugin}']`,
  '  sync_fs = true',
  '',
]);

/**
 * containerd 2 (configuration version 3) with systemd cgroups. The pause image is that of the release, so that nothing
 * is pulled. `config_path` is always set, with and without registries. containerd's default has two directories, and
 * the service that pulls images reads them as one path that does not exist (docs/design/artifacts.md,
 * "Registries of containerd").
 */
function config(pauseImage: string, { platform }: RuntimeTraits, defaults: Features): string {
  return [
    '# Written by kubewright.',
    'version = 3',
    IMPORTS,
    '',
    "[plugins.'io.containerd.cri.v1.images'.pinned_images]",
    `  sandbox = '${pauseImage}'`,
    '',
    "[plugins.'io.containerd.cri.v1.images'.registry]",
    `  config_path = '${REGISTRIES_DIR}'`,
    '',
    ...runtimeTable(platform, defaults),
    "[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]",
    "  runtime_type = 'io.containerd.runc.v2'",
    "[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]",
    '  SystemdCgroup = true',
    '',
    ...(defaults.has('synced-images') ? SYNCED_IMAGES : []),
  ].join('\n');
}

/**
 * By default, containerd reads the statistics of every container each second (`stats_collector.go`).
 * That is a fifth of the processor time of an idle cluster, and the kubelet collects its own only every 10 s.
 */
function runtimeTable({ hasCapSysResource }: RuntimeTraits['platform'], defaults: Features): readonly string[] {
  const settings = [
    ...(hasCapSysResource ? [] : ['  restrict_oom_score_adj = true']),
    ...(defaults.has('rare-container-stats') ? ["  stats_collect_period = '10s'"] : []),
  ];
  const remarks = hasCapSysResource
    ? []
    : ["# This host has no CAP_SYS_RESOURCE: a container's oom_score_adj cannot be below the runtime's own."];
  return settings.length === 0 ? [] : [...remarks, "[plugins.'io.containerd.cri.v1.runtime']", ...settings, ''];
}

function unit(choices: RuntimeChoices, { platform }: RuntimeTraits, defaults: Features): string {
  const [inputs, dataDir] = [containerdInputs(choices), choices.system?.containerdDataDir];
  // The observed limit is that of the SSH login. Where the machine allows less, systemd takes the nearest value.
  const openFiles = defaults.has('full-file-limit') ? OPEN_FILES : Math.min(OPEN_FILES, platform.openFilesHardLimit);
  return [
    '# Written by kubewright.',
    '[Unit]',
    'Description=containerd container runtime',
    'After=network.target dbus.service',
    ...(dataDir === undefined ? [] : [`RequiresMountsFor=${dataDir}`]),
    '',
    '[Service]',
    'Type=notify',
    `ExecStartPre=-${RECORD_INPUTS} ${CONTAINERD_UNIT} ${inputs.join(' ')}`,
    'ExecStart=/usr/local/bin/containerd',
    'Delegate=yes',
    'KillMode=process',
    'Restart=always',
    'RestartSec=5',
    'LimitNPROC=infinity',
    'LimitCORE=infinity',
    ...(openFiles < OPEN_FILES ? [`# The hard limit here is ${openFiles}.`] : []),
    `LimitNOFILE=${openFiles}`,
    'TasksMax=infinity',
    ...(platform.hasCapSysResource
      ? ['OOMScoreAdjust=-999']
      : ['# No OOMScoreAdjust: this host has no CAP_SYS_RESOURCE.']),
    '',
    '[Install]',
    'WantedBy=multi-user.target',
    '',
  ].join('\n');
}

export function runtimeFiles(
  pauseImage: string,
  choices: RuntimeChoices,
  facts: RuntimeTraits,
  defaults: Features,
): readonly NodeFile[] {
  return [
    // The file that it replaces may contain credentials of a registry.
    { path: CONTAINERD_CONFIG, mode: '644', text: config(pauseImage, facts, defaults), isPrivate: true },
    { path: UNIT_PATH, mode: '644', text: unit(choices, facts, defaults) },
    {
      path: '/etc/crictl.yaml',
      mode: '644',
      text: `# Written by kubewright.\nruntime-endpoint: unix://${RUNTIME_SOCKET}\n`,
    },
  ];
}
