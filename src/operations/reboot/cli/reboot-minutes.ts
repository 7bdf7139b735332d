/** The default of `--timeout`. */
export const REBOOT_MINUTES = 15;
