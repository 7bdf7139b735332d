import { fieldsOf } from '../observe/sections.ts';
import type { KubeletVariable, LeftoverFacts, SettingLine, UnitFileFact } from './leftover-facts.ts';

/** Lines of one kind, without the kind. */
type Lines = (kind: string) => readonly string[];

/** Facts from the output of `LEFTOVERS`. */
export function parseLeftovers(of: Lines): LeftoverFacts {
  const settings = of('unitset').map((line) => fieldsOf(line, 2));
  return {
    unitFiles: of('unitfile').map((line): UnitFileFact => {
      const [unit = '', path = '', target = ''] = fieldsOf(line, 3);
      return {
        unit,
        path,
        target,
        settings: settings.flatMap(([file, setting = '']) => (file === path ? [setting] : [])),
      };
    }),
    kubeletVariables: of('variable').map(parseVariable),
    managerProxies: of('environment'),
    shadows: of('shadow'),
    startedAtBoot: [...new Set(of('boot'))],
    sysctlLines: of('sysctl').map(parseSetting),
    modprobeLines: of('modprobe').map(parseSetting),
    vxlans: of('vxlan').map((line) => {
      const [name = '', port = ''] = fieldsOf(line, 2);
      return { name, port: Number(port) };
    }),
    emptyDirectories: of('empty'),
    obstacles: of('obstacle').map((line) => {
      const [path = '', what = ''] = fieldsOf(line, 2);
      return { path, what };
    }),
  };
}

/** `KUBELET_EXTRA_ARGS="--v=2"` from an environment file, or the same part of an `Environment=` line in a drop-in. */
function parseVariable(line: string): KubeletVariable {
  const [path = '', assignment = ''] = fieldsOf(line, 2);
  const cut = assignment.indexOf('=');
  return {
    path,
    name: assignment.slice(0, cut),
    value: assignment
      .slice(cut + 1)
      .replaceAll(/["']/g, '')
      .trim(),
  };
}

/** `PATH:LINE`, as `grep -H` prints it. */
function parseSetting(text: string): SettingLine {
  const cut = text.indexOf(':');
  return { path: text.slice(0, cut), line: text.slice(cut + 1).trim() };
}
