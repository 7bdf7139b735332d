import { RENEWAL_TIMER } from '../../src/facts/renewal-timer.ts';

const DROP_INS = `/run/systemd/system/${RENEWAL_TIMER}.d`;

/** Shell that gives the timer another schedule until the next boot. Plans do not notice it. */
const schedule = (line: string): string =>
  `mkdir -p ${DROP_INS} && ` +
  `printf '%s\\n' '[Timer]' OnCalendar= RandomizedDelaySec=0 AccuracySec=1s "${line}" > ${DROP_INS}/test.conf && ` +
  `systemctl stop ${RENEWAL_TIMER} && systemctl daemon-reload && systemctl start ${RENEWAL_TIMER}`;

/** For tests that spoil certificates, which the timer must not repair meanwhile. */
export const HOLD_RENEWAL_TIMER = schedule('OnActiveSec=1d');
export const FIRE_RENEWAL_TIMER = schedule('OnActiveSec=2s');
