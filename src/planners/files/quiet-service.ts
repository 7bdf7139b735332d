import { readYaml } from '../../facts/read-yaml.ts';
import { RECORD_INPUTS } from '../../shell/remote-paths.ts';
import { isFields } from '../../util/fields.ts';

interface QuietService {
  readonly unit: string;
  /** The files that the unit is started with. */
  readonly inputs: readonly string[];
  readonly description: string;
  readonly start: string;
  /** More lines of the section `Service`, each with its line end. */
  readonly more?: string;
  /** The values from the cluster file. A later plan compares its own with them. */
  readonly settings?: object;
}

const SETTINGS_LINE = '# Settings: ';
/** A plan shows these values. Without a backslash, they hold no control characters. */
const PLAIN = /^[ -[\]-~]{1,8000}$/;

/** The `settings` in the file of a service. Undefined if an earlier kubewright has written it. */
export function settingsInUnit(text: string): Readonly<Record<string, unknown>> | undefined {
  const line = text.split('\n').find((each) => each.startsWith(SETTINGS_LINE) && PLAIN.test(each));
  const settings = line && readYaml(line.slice(SETTINGS_LINE.length));
  return isFields(settings) ? settings : undefined;
}

/** The file of a service that always runs, and gives way to everything else on the machine. */
export const quietService = ({
  unit,
  inputs,
  description,
  start,
  more = '',
  settings,
}: QuietService): string => `# Written by kubewright.
${settings === undefined ? '' : `${SETTINGS_LINE}${JSON.stringify(settings)}\n`}[Unit]
Description=${description}
After=network.target
StartLimitIntervalSec=0

[Service]
${more}ExecStartPre=-${RECORD_INPUTS} ${unit} ${inputs.join(' ')}
ExecStart=${start}
Restart=always
RestartSec=60
Nice=10
IOSchedulingClass=idle

[Install]
WantedBy=multi-user.target
`;
