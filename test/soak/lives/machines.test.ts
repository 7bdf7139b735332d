import { live } from '../../lab-support/lives/live.ts';
import { ODD_MACHINES } from '../../lab-support/lives/lives.ts';

live(ODD_MACHINES);
