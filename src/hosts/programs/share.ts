import { quote } from '../../shell/quote.ts';
import type { HostLayout } from '../../shell/remote-paths.ts';
import { limit } from '../../shell/time-limit.ts';
import { prelude, program } from './prelude.ts';
import { shellFile } from '../../shell/shell-file.ts';

/** The unit that exists as long as a host shares files. Its end removes everything else. */
const HOLDER = 'kubewright-share-files.service';
/** systemd starts an instance of `kubewright-share@.service` for each connection to this socket. */
const SOCKET = 'kubewright-share.socket';

/** Other users must read these files, so they are not below `/run/kubewright`. */
const shareDir = ({ runDir }: HostLayout): string => `${runDir}-share`;

/** Must stay free next to a copy. The images of the node usually need space on the same disk. */
const SPARE_BYTES = 3 * 1024 ** 3;

/**
 * Sets `$COPIES`: the folder with the files that other nodes may download. It exists only while the host shares files.
 * `kw_has_room BYTES`: whether a copy fits there without taking space that the node needs.
 */
export function copiesIn(layout: HostLayout): string {
  return (
    `COPIES=${quote(`${shareDir(layout)}/files`)}\n` +
    `kw_has_room() { [ -d "$COPIES/" ] && kw_has_space "$COPIES/" "$(($1 + ${SPARE_BYTES}))"; }`
  );
}

/**
 * Sends one file to one node: reads a line with the sha256 of the original, and prints the copy.
 * It runs as a user without rights and writes nothing.
 */
function serverScript(layout: HostLayout): string {
  return `
PATH=${quote(layout.path)}
cd ${quote(shareDir(layout))} || exit 0
case " $(cat allowed) " in *" $REMOTE_ADDR "*) ;; *) exit 0 ;; esac
name=$(timeout 10 head -c 65)
[ "\${#name}" -eq 64 ] || exit 0
case $name in *[!0-9a-f]*) exit 0 ;; esac
exec cat "files/$name"
`.trim();
}

/** Without `Slice`, systemd creates a slice for the instances, which stays until the next boot. */
function unitFiles(layout: HostLayout): string {
  return `
kw_units() {
  printf '%s\\n' '[Unit]' 'Description=Files for other nodes of the cluster, \
from kubewright' 'CollectMode=inactive-or-failed' \\
    '[Socket]' "ListenStream=$1:$2" 'Accept=yes' 'MaxConnections=64' 'TriggerLimitIntervalSec=0' > "$UNITS/${SOCKET}" &&
  printf '%s\\n' '[Unit]' 'Description=Sends a file to another node of the cluster, \
for kubewright' 'CollectMode=inactive-or-failed' \\
    '[Service]' ${quote(`ExecStart=-/bin/sh ${shareDir(layout)}/server`)} \
'StandardInput=socket' 'StandardOutput=socket' 'StandardError=null' \\
    'User=daemon' 'NoNewPrivileges=yes' 'CapabilityBoundingSet=' 'ProtectSystem=strict' \
'ProtectHome=yes' 'RuntimeMaxSec=1800' 'Slice=system.slice' > "$UNITS/kubewright-share@.service"
}`.trim();
}

function holderScript(layout: HostLayout): string {
  return shellFile('hosts/programs/share-holder.sh', {
    values: { SHARE: shareDir(layout), SERVER: serverScript(layout), SOCKET },
    shell: { PRELUDE: prelude(layout), UNIT_FILES: unitFiles(layout) },
  });
}

/**
 * Lets a host share files until the run's lock ends. Header: `end run address port`, text: the addresses that may
 * download. The outcome is `open`, or `mute` if the server could not start.
 * The host can then still download from others.
 */
export function shareProgram(layout: HostLayout): string {
  return program(
    layout,
    `
SHARE=${quote(shareDir(layout))}
read -r end run address port length || exit 1
kw_text "$length"
kw_begin share
mkdir -p "$RUN" && exec 8>> "$RUN/share.lock" && flock -w ${limit(20)} 8 || kw_end unable
if [ "$(cat "$SHARE/run" 2> /dev/null)" != "$run" ]; then
  systemctl stop ${HOLDER} 1>&2
  mkdir -p "$RUN/share" && printf '%s' "$text" > "$RUN/share/allowed" \
&& printf '%s\\n' ${quote(holderScript(layout))} > "$RUN/share/holder" || kw_end unable
  systemd-run --quiet --collect --unit=${HOLDER} --service-type=exec \
-p StandardInput=null -p StandardOutput=null -p KillMode=control-group \\
    -p "ExecStartPre=/bin/sh $RUN/share/holder open $run $address $port" \
-p "ExecStopPost=/bin/sh $RUN/share/holder close" \\
    /bin/sh "$RUN/share/holder" hold "$run" < /dev/null 1>&2 8>&- || kw_end unable
fi
if [ -e "$SHARE/mute" ]; then kw_end mute; else kw_end open; fi
`,
  );
}

/** Ends the sharing of this run. Header: `end run`. */
export function unshareProgram(layout: HostLayout): string {
  return program(
    layout,
    `
read -r end run || exit 1
kw_begin unshare
[ "$(cat ${quote(`${shareDir(layout)}/run`)} 2> /dev/null)" != "$run" ] || systemctl stop ${HOLDER} 1>&2
kw_end closed
`,
  );
}
