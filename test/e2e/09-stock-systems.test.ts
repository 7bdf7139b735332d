import { describe } from 'vitest';
import { testStockSystems } from '../lab-support/stock-systems.ts';

/** The imitation with the most differences from Debian. `make soak` has all of them. */
describe('a worker like Ubuntu 26.04, with ufw enabled', () => {
  testStockSystems(
    {
      name: 'kwstock',
      subnet: '10.88.205.0/24',
      controlPlanes: [{ system: 'debian-12' }],
      workers: [{ system: 'ubuntu-26.04-like', hasUfwOn: true }],
    },
    { isGrown: false },
  );
});
