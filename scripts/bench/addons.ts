import { AddonBench } from '../../test/artifacts/addon-bench.ts';
import { chartFiles, SHOP_TEMPLATES } from '../../test/lab-support/own-charts.ts';
import { medianOf } from './median.ts';

const ADDONS = 10;
const RUNS = 3;

/**
 * Measures what ten small charts add to a plan, with a real API server on loopback.
 * Throws if the plan for unchanged charts has work.
 */
export async function measureAddons(): Promise<object> {
  const bench = new AddonBench();
  try {
    await bench.start();
    bench.write(chartFiles('shop', SHOP_TEMPLATES));
    const file = (replicas: number): object => ({
      addons: {
        charts: Object.fromEntries(
          Array.from({ length: ADDONS }, (_each, index) => [
            `shop-${index}`,
            { chart: './shop', wait: false, values: { replicas } },
          ]),
        ),
      },
    });
    await bench.apply(file(1));
    if ((await bench.plan(file(1))).work.length > 0) throw new Error('the plan for unchanged charts has work');
    const measure = async (replicas: number): Promise<object> => ({
      ...(await medianOf(RUNS, () => bench.plan(file(replicas)))),
      roundTrips: bench.used.roundTrips,
    });
    return { addons: ADDONS, runs: RUNS, unchanged: await measure(1), changed: await measure(2) };
  } finally {
    await bench.remove();
  }
}
