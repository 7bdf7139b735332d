import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { release, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { compileActions } from '../../src/actions/compile.ts';
import { command } from '../../src/shell/quote.ts';

const root = mkdtempSync(join(tmpdir(), 'kw-bpf-'));
beforeAll(() => void execFileSync('gcc', ['-o', join(root, 'tail-call'), join(import.meta.dirname, 'tail-call.c')]));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const BPF = '/sys/fs/bpf';
const MAPS = `${BPF}/tc/globals`;
const CILIUM_LINKS = `${BPF}/cilium/devices/lo/links`;
/** From the kernel's `bpf_attach_type`. */
const ATTACH = { xdp: 37, tcxIngress: 46 };
const hasTcx = release().localeCompare('6.6', 'en', { numeric: true }) >= 0;

/** Runs in new namespaces, and hides every folder in which the action removes something. */
const MACHINE = `set -eu
mount -t sysfs none /sys
mount -t bpf none ${BPF}
for folder in /run /var/lib /var/log /etc/sysctl.d; do [ ! -d $folder ] || mount -t tmpfs none $folder; done
mkdir -p ${MAPS} ${CILIUM_LINKS} ${BPF}/tcx
ip link set lo up
ip link add one type veth peer name two
tc qdisc add dev lo clsact
filter() {
  ./tail-call tc $1 ${MAPS}/$2 ${BPF}/$1
  tc filter add dev lo $3 pref 1 bpf direct-action pinned ${BPF}/$1
}
xdp() {
  ./tail-call xdp $1 ${MAPS}/$2 ${BPF}/$1
  ip link set dev $3 $4 pinned ${BPF}/$1
}`;

const SEND_PACKET = `const socket = require('node:dgram').createSocket('udp4', () => process.exit(0));
socket.bind(9, '127.0.0.1', () => socket.send('x', 9, '127.0.0.1'));
setTimeout(() => process.exit(1), 2000);`;

/** The kernel empties jump tables in the background. No event tells that this will not happen, so the report waits. */
const REPORT = `sleep 0.2
if ${command(process.execPath, '-e', SEND_PACKET)}; then echo reachable; else echo 'cut off'; fi
{ tc filter show dev lo ingress; tc filter show dev lo egress; ip -details link show; } | grep -o ' name [a-z_]*' || :
ls ${MAPS}`;

/** Clears the network twice. Returns whether packets pass, and which programs and maps are left. */
function afterClearing(chain: string, setup: readonly string[], edit = (script: string) => script): readonly string[] {
  const action = { kind: 'network-cleared', links: [], chains: [chain], tables: [] } as const;
  writeFileSync(join(root, 'clear.sh'), edit(compileActions([{ role: 'goal', action }]).script));
  const story = [MACHINE, ...setup, 'sh clear.sh >&2', REPORT, 'sh clear.sh >&2'].join('\n');
  const confined = ['--net', '--mount', '--propagation', 'private', 'sh', '-c', story];
  const { status, stdout, stderr } = spawnSync('unshare', confined, { cwd: root, encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
  return stdout.trim().replaceAll(' name ', 'program ').split('\n');
}

describe.each([
  { plugin: 'Cilium', chain: 'CILIUM_INPUT', program: 'cil_entry', map: 'cilium_calls', link: `${CILIUM_LINKS}/entry` },
  { plugin: 'Calico', chain: 'cali-INPUT', program: 'cali_entry', map: 'cali_progs', link: `${BPF}/tcx/lo_ingress` },
])('a machine with $plugin stays reachable', ({ chain, program, map, link }) => {
  it('and loses its filters, but not those of others with the same priority', () => {
    const own = ['ingress', 'egress'].map((hook) => `filter ${program}_${hook} ${map}_${hook} ${hook}`);
    const left = afterClearing(chain, [...own, 'filter pencil_cali_x theirs ingress']);
    expect(left).toEqual(['reachable', 'program pencil_cali_x', 'theirs']);
  });

  it('and loses its XDP programs, but not those of others', () => {
    const own = [`xdp ${program} ${map} lo xdpgeneric`, `xdp ${program}_b ${map}_b one xdpdrv`];
    const left = afterClearing(chain, [...own, 'xdp guard theirs two xdpdrv']);
    expect(left).toEqual(['reachable', 'program guard', 'theirs']);
  });

  it.runIf(hasTcx)('and loses its tcx links', () => {
    const attach = `./tail-call tc ${program} ${MAPS}/${map} ${link} ${ATTACH.tcxIngress}`;
    expect(afterClearing(chain, [attach])).toEqual(['reachable']);
  });

  it('without tc, because the maps stay', () => {
    const withoutTc = (script: string): string => script.replaceAll(/\btc /g, 'missing-tc ');
    const left = afterClearing(chain, [`filter ${program} ${map} ingress`], withoutTc);
    expect(left).toEqual(['reachable', `program ${program}`, map]);
  });
});

it.each([
  [CILIUM_LINKS, []],
  [BPF, ['program cil_xdp_entry', 'cilium_calls']],
])('an XDP link that is pinned in %s leaves %j', (folder, left) => {
  const attach = `./tail-call xdp cil_xdp_entry ${MAPS}/cilium_calls ${folder}/entry ${ATTACH.xdp}`;
  expect(afterClearing('CILIUM_INPUT', [attach])).toEqual(['reachable', ...left]);
});
