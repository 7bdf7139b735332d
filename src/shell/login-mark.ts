/** The file among the inputs of a running script in which the workstation reports its new login: `yes` or `no`. */
export const LOGIN_MARK = 'new-login';

/** How long a node waits for that report. A lost connection alone takes 15 s to notice. */
export const LOGIN_SECONDS = 60;
