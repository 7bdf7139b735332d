import { live } from '../../lab-support/lives/live.ts';
import { NODES_AND_VERSIONS } from '../../lab-support/lives/lives.ts';

live(NODES_AND_VERSIONS);
