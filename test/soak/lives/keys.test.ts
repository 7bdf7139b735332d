import { live } from '../../lab-support/lives/live.ts';
import { KEYS_AND_DATA } from '../../lab-support/lives/lives.ts';

live(KEYS_AND_DATA);
