import { command } from '../../shell/quote.ts';
import { limitWord } from '../../shell/time-limit.ts';
import { KUBELET_FLAGS } from '../kubernetes-paths.ts';
import { LISTENERS } from '../preflight/preflight-script.ts';
import { sectionScript, type ScriptSection } from '../section-script.ts';
import { LAST_ERROR_SHELL } from '../../shell/component-shell.ts';

/** Time limit for each question. All questions run in parallel, so that one that hangs does not block the others. */
const SECTION_SECONDS = 6;
const SECTION_BYTES = 24_000;

const SERVICES = ['containerd.service', 'kubelet.service', 'kubewright-api-proxy.service'];
const PLACES = [
  '/',
  '/etc',
  '/run',
  '/tmp',
  '/usr/local',
  '/var/lib',
  '/var/lib/containerd',
  '/var/lib/etcd',
  '/var/lib/kubelet',
  '/var/lib/kubewright',
  '/var/log',
];
const FLAG_FILES = ['/etc/default/kubelet', '/etc/sysconfig/kubelet', KUBELET_FLAGS];
/** A service that cannot start tries again every few seconds, so the last lines contain the reason. */
const LOG_SECONDS = 60;
const LOG_LINES = 30;
const WARNING_MINUTES = 5;
const ENDED_CONTAINERS = 8;

/** Log lines of a unit's own processes, without systemd's messages about the unit. */
const log = (unit: string, errors: string): string =>
  `journalctl --no-pager -q -o cat --since '-${LOG_SECONDS}s' _SYSTEMD_UNIT=${unit} | ` +
  `grep -E ${errors} | cut -c1-2000 | tail -n ${LOG_LINES}`;

/** Fields of a container that has ended. crictl accepts a template only for one container at a time. */
const CONTAINER = '{{.status.metadata.name}}|{{.status.exitCode}}|{{.status.reason}}|{{.status.logPath}}';
const ENDED = `${LAST_ERROR_SHELL}
crictl ps | awk '{ for (i = 1; i < NF; i++) if ($i == "Running") print "running|" $(i + 1) }'
for id in $(crictl ps -a -q --state exited --last ${ENDED_CONTAINERS}); do
  line=$(${command('crictl', 'inspect', '-o', 'go-template', '--template', CONTAINER)} "$id") || continue
  printf 'ended|%s\\n' "$line"
  { tail -n 5 "\${line##*|}" 2>/dev/null | cut -d' ' -f4-; kw_pod_error "\${line##*|}"; } | cut -c1-1000 |
    awk '!seen[$0]++ { print "log|" $0 }'
done`;

/** In the error output of a question that was cut off. */
export const UNANSWERED = 'kubewright: no answer';

const QUESTIONS: readonly ScriptSection[] = [
  {
    name: 'services',
    shell: command(
      'systemctl',
      'show',
      '--no-pager',
      '-p',
      'Id,LoadState,ActiveState,SubState,Result,NRestarts,Job',
      ...SERVICES,
    ),
  },
  { name: 'kubeletlog', shell: log('kubelet.service', `'^[EF][0-9]{4} |^Error|^panic|[Ff]ailed'`) },
  // containerd does not log an error for a mirror that does not answer.
  // It tries the next one, and reports only the last.
  {
    name: 'runtimelog',
    shell: log('containerd.service', `'level=(error|fatal|panic)|trying next host|^containerd: '`),
  },
  { name: 'containers', shell: ENDED },
  { name: 'disks', shell: `df -Pk ${command(...PLACES)} | sort -u` },
  { name: 'inodes', shell: `df -Pi ${command(...PLACES)} | sort -u` },
  { name: 'sockets', shell: LISTENERS },
  {
    name: 'kubeletflags',
    shell: `grep -HsoE -e '--[a-z][a-z0-9-]+' ${command(...FLAG_FILES)} /etc/systemd/system/kubelet.service.d/*.conf`,
  },
];

/** The node's clock decides which events are recent, because that of the workstation may differ. */
const RECENT: ScriptSection = { name: 'since', shell: `date -u -d '-${WARNING_MINUTES} min' +%Y-%m-%dT%H:%M:%SZ` };

export const bounded = ({ name, shell }: ScriptSection, seconds = SECTION_SECONDS): ScriptSection => ({
  name,
  shell:
    `{ ${command('timeout', '-k', '1', limitWord(seconds), 'sh', '-c', shell)}; ` +
    `case $? in 124 | 137) echo '${UNANSWERED}' >&2 ;; esac; } | tail -c ${SECTION_BYTES}`,
});

/** `asksApi`: the question also has `TROUBLE_READS`. */
export const troubleSections = ({ asksApi }: { readonly asksApi: boolean }): readonly ScriptSection[] => [
  ...QUESTIONS.map((each) => bounded(each)),
  ...(asksApi ? [RECENT] : []),
];

/** A script that asks a node why something failed there. It changes nothing. */
export const TROUBLE_SCRIPT = sectionScript(troubleSections({ asksApi: true }));
