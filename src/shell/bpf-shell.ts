import { shellFile } from './shell-file.ts';

/** Reads `tc filter show`. Prints the words that select each matching filter, because others may share its priority. */
const SELECT_FILTERS = `
$1 == "filter" && $6 == "bpf" && $9 == "handle" && $11 ~ names { print $2, $3, $4, $5, $7, $8, $9, $10, $6 }`;

/**
 * Reads `ip -details -oneline link show`. Prints the interface and the mode of each matching XDP program.
 * Old versions of ip show no names, and the mode is then `unknown`.
 */
const SELECT_XDP = `{
  device = $2; sub(/(@[^@]*)?:$/, "", device)
  for (i = 7; i < NF; i++) if ($i ~ "^prog/xdp" && $(i + 1) == "id") {
    mode = ($6 == "xdpmulti") ? substr($i, 6) : $6
    if ($(i + 3) != "name") print device, "unknown"
    else if ($(i + 4) ~ names) print device, (mode == "xdp" ? "xdpdrv" : mode)
  }
}`;

export const BPF_SHELL = shellFile('shell/bpf-detach.sh', { values: { SELECT_FILTERS, SELECT_XDP } });
