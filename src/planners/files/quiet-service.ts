import { RECORD_INPUTS } from '../../shell/remote-paths.ts';

interface QuietService {
  readonly unit: string;
  /** The files that the unit is started with. */
  readonly inputs: readonly string[];
  readonly description: string;
  readonly start: string;
  /** Lines with `Environment=`. */
  readonly environment?: string;
}

/** The file of a service that always runs, and gives way to everything else on the machine. */
export const quietService = ({
  unit,
  inputs,
  description,
  start,
  environment = '',
}: QuietService): string => `# Written by kubewright.
[Unit]
Description=${description}
After=network.target
StartLimitIntervalSec=0

[Service]
${environment}ExecStartPre=-${RECORD_INPUTS} ${unit} ${inputs.join(' ')}
ExecStart=${start}
Restart=always
RestartSec=60
Nice=10
IOSchedulingClass=idle

[Install]
WantedBy=multi-user.target
`;
