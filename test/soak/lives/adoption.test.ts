import { live } from '../../lab-support/lives/live.ts';
import { ADOPTION } from '../../lab-support/lives/lives.ts';

live(ADOPTION);
