import type { UnitFileFact } from '../../facts/preflight/leftover-facts.ts';
import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

/** The directory of kubewright's unit files. Directories that systemd reads earlier take precedence over it. */
const OWN_DIRECTORY = '/etc/systemd/system/';
const OWN_DROP_INS = [
  '10-kubeadm.conf',
  '20-kubewright-proxy.conf',
  '20-kubewright-filter.conf',
  '20-kubewright-cgroups.conf',
];

/** With one of these settings, the unit certainly does not run as kubewright wrote it. */
const DECISIVE = /^(ExecStart|Type|User|Group|DynamicUser|RootDirectory|RootImage|Requires|Requisite|BindsTo)=/;
/** These change when and how a unit is started, measured and logged, not what it does. */
const HARMLESS = new RegExp(
  String.raw`^(After|Before|Wants|Description|Documentation|Timeout\w*|RestartSec|StartLimit\w*|` +
    'OOMScoreAdjust|Nice|(CPU|IO)(Weight|Shares|SchedulingClass|SchedulingPriority)|' +
    String.raw`\w+Accounting|Standard\w+|Syslog\w+|Log\w+|Limit\w+|TasksMax|ManagedOOM\w+|Delegate)=`,
);
/** Other rules report these settings. */
const TOLD_ELSEWHERE = /^Environment=(KUBELET_\w+|\w+_(proxy|PROXY))$/;

export const unitOverridden = defineMachineRule({
  code: 'unit-overridden',
  severity: 'error',
  grades: 'a setting that may be harmless is a warning',
  title: "a systemd drop-in file overrides one of kubewright's units",
  why:
    "systemd merges these files with kubewright's unit. " +
    'The kubelet or containerd does not start, or starts with old settings',
  fix: 'remove the files, then run systemctl daemon-reload',
  judgeMachine: ({ preflight: { leftovers } }) => {
    const files = effective(leftovers.unitFiles);
    const settings = files.flatMap((file) =>
      file.settings.filter((setting) => matters(file, setting)).map((setting) => ({ file, setting })),
    );
    const before = files.filter(isBeforeOwn);
    const decisive = settings.filter(({ setting }) => DECISIVE.test(setting));
    const rest = settings.filter((each) => !decisive.includes(each));
    const found = (told: typeof settings): readonly string[] =>
      told.map(({ file, setting }) => `${file.path}: ${setting}`);
    const fixOf = (told: readonly UnitFileFact[]): { readonly fix: string } => ({
      fix: `rm ${[...new Set(told.map(({ path }) => path))].join(' ')}; systemctl daemon-reload`,
    });
    return [
      ...complainOf(
        [...before.map(({ path }) => `${path} takes precedence over ${OWN_DIRECTORY}`), ...found(decisive)],
        fixOf([...before, ...decisive.map(({ file }) => file)]),
      ),
      ...complainOf(found(rest), { ...fixOf(rest.map(({ file }) => file)), severity: 'warning' }),
    ];
  },
});

const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
const isDropIn = ({ path }: UnitFileFact): boolean => path.endsWith('.conf');

/**
 * Returns the files that systemd will use. Of drop-ins with the same name, it reads only the first. kubewright's own
 * file replaces the others, except those in earlier directories.
 */
function effective(files: readonly UnitFileFact[]): readonly UnitFileFact[] {
  const own = files.findIndex(({ path }) => path.startsWith(OWN_DIRECTORY));
  const isFirst = (file: UnitFileFact, index: number): boolean =>
    files.findIndex((each) => each.unit === file.unit && nameOf(each.path) === nameOf(file.path)) === index;
  return files.filter((file, index) => {
    const isReplaced = !isDropIn(file) || OWN_DROP_INS.includes(nameOf(file.path));
    return isFirst(file, index) && (!isReplaced || (isBeforeOwn(file) && (own === -1 || index < own)));
  });
}

/** `systemctl edit --runtime`, `systemctl set-property` and generators write to their own directories. */
function isBeforeOwn({ path }: UnitFileFact): boolean {
  return (
    /^\/(etc\/systemd\/system\.control|run\/systemd\/(system\.control|transient|generator\.early))\//.test(path) &&
    !path.endsWith('.conf')
  );
}

function matters(file: UnitFileFact, setting: string): boolean {
  if (!isDropIn(file) || HARMLESS.test(setting) || TOLD_ELSEWHERE.test(setting)) return false;
  // kubewright sets the kubelet's command in 10-kubeadm.conf. That overrides drop-ins with earlier names.
  return !(
    file.unit === 'kubelet.service' &&
    setting.startsWith('ExecStart=') &&
    nameOf(file.path) < '10-kubeadm.conf'
  );
}
