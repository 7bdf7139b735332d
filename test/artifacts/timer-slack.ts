// The programs that these tests start inherit the timer slack of a lab machine, for the same reason.
import { writeFileSync } from 'node:fs';
import { TIMER_SLACK_NS } from '../../src/lab/launcher-script.ts';

writeFileSync('/proc/self/timerslack_ns', String(TIMER_SLACK_NS));
