import { chooseMaker, makerInCache, type MakerChoice } from '../src/app/releases/choose-maker.ts';
import type { MakerName } from '../src/artifacts/maker.ts';
import { defaultVersion, release } from '../src/catalogue/catalogue.ts';

const WORK: Readonly<Record<MakerName, string>> = {
  upstream:
    'downloads programs and images from their publishers. ' +
    'They have some hundred megabytes, which takes about a minute at 100 Mbit/s',
  go: 'builds programs and images from Go modules. That takes 15 to 35 minutes on 2 cores, once',
};

/** The source of the demo's programs and images, with a sentence on the reason and the time that it takes. */
export async function demoSource(
  choice: MakerChoice,
): Promise<{ readonly maker: MakerName; readonly words: string; readonly isCached: boolean }> {
  const wanted = release(defaultVersion);
  const isCached = (await makerInCache(wanted, choice.root)) !== undefined;
  const { maker, why } = await chooseMaker(wanted, choice);
  const work = isCached ? 'downloads and builds nothing' : WORK[maker];
  return {
    maker,
    isCached,
    words: `source ${maker}, because ${why}. The demo ${work}. The lab and the cluster take about two minutes`,
  };
}
