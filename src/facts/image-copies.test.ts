import { expect, it } from 'vitest';
import { originalDigest, originalLabel } from './image-copies.ts';

const LABELS =
  `io.cri-containerd.pinned=pinned,${originalLabel('sha256:c1', 'sha256:o1')},` +
  originalLabel('sha256:c2', 'sha256:o2');

it.each([
  ['a copy counts as its own original', 'sha256:c2', LABELS, 'sha256:o2'],
  ['another image that took the name does not inherit the label', 'sha256:other', LABELS, 'sha256:other'],
  ['an image without labels counts as it is', 'sha256:o1', '-', 'sha256:o1'],
])('%s', (_what, digest, labels, expected) => expect(originalDigest(digest, labels)).toBe(expected));
