import type { ImageRole } from '../catalogue/release.ts';
import type { BinaryName } from './artifact.ts';

/**
 * The parts of an image. An image without `base` has only static programs, and no shell.
 * All fields are part of the cache id.
 */
export interface ImageDefinition {
  readonly role: ImageRole;
  readonly base?: 'image-base';
  /** A layer with more programs on top of the base. */
  readonly tools?: 'image-ipset';
  /** A layer that keeps the nft of the base from crashing. */
  readonly nft?: 'image-nft';
  /**
   * Path of each program in the image. The paths are those of upstream's image, because upstream's manifests use them.
   */
  readonly files: Readonly<Record<string, BinaryName>>;
  /**
   * The program with the file capability `cap_net_bind_service=+ep`.
   * It does not start in a container that lacks this capability.
   */
  readonly bindsLowPorts?: string;
  /** Small files by path. Those that begin with `#!` are executable. */
  readonly texts?: Readonly<Record<string, string>>;
  /** The target of each link. */
  readonly links?: Readonly<Record<string, string>>;
  /** Files of the base that this image hides. */
  readonly without?: readonly string[];
  readonly directories?: Readonly<Record<string, number>>;
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  readonly user?: string;
  readonly workingDirectory?: string;
}
