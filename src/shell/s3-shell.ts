import { shellFile } from './shell-file.ts';

/** Of an upload in one request. Larger objects need several parts. */
export const S3_LIMIT_BYTES = 5 * 1024 ** 3;

export const S3_SHELL = shellFile('shell/s3-put.sh');
