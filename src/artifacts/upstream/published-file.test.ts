import { expect, it } from 'vitest';
import { architectures } from '../../catalogue/architectures.ts';
import { everyRelease } from '../../catalogue/catalogue.ts';
import { imageDigests } from '../../catalogue/image-digests.ts';
import { sha256 } from '../../util/sha256.ts';
import { releaseFrom } from '../maker.ts';
import { forMirror } from './for-mirror.ts';
import { digestIn, publishedHelm } from './published-file.ts';
import { restingOnTls } from './resting-on-tls.ts';
import { mirrorSites } from './sites.ts';

it.each([
  ['a bare digest', `${sha256('a')}\n`, sha256('a')],
  ['a list', `${sha256('b')}  b.tgz\n${sha256('a')}  a.tgz\n`, sha256('a')],
  ['binary marks and folders', `${sha256('a')} *./a.tgz\n`, sha256('a')],
  ['another name alone', `${sha256('a')}  b.tgz\n`, undefined],
  ['a page of a proxy', '<html>please log in</html>', undefined],
  ['nothing', '', undefined],
])('the digest of a file is found in %s', (_what, sums, expected) => expect(digestIn(sums, 'a.tgz')).toBe(expected));

it.each(everyRelease.filter(({ kubernetes }) => !kubernetes.includes('-rc.')))(
  'every file and image of $kubernetes from a mirror has a proof',
  (release) => {
    const digests = new Map(Object.entries(imageDigests));
    for (const architecture of architectures) {
      expect(
        restingOnTls(releaseFrom('upstream', forMirror(release, mirrorSites(''))), architecture, { digests }),
      ).toEqual([]);
      expect(publishedHelm(release.versions.helm, { os: 'linux', architecture }).sha256).toBeDefined();
    }
  },
);
