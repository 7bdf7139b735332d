import { needsEndpoint } from '../bucket-url.ts';
import type { Check } from './check.ts';

const UPLOAD = ['spec', 'backup', 'upload'];

export const checkUploadRegion: Check = ({ spec }, { isRefused }) => {
  const { region = '', endpoint } = spec?.backup?.upload ?? {};
  if (!needsEndpoint(region) || endpoint !== undefined || isRefused([...UPLOAD, 'endpoint'])) return [];
  return [
    {
      code: 'region-invalid',
      path: [...UPLOAD, 'region'],
      message: `the region ${region} needs an endpoint`,
      why: 'the default endpoint ends in amazonaws.com, which has no regions in China',
      fix: `set endpoint. For AWS, it is https://s3.${region}.amazonaws.com.cn`,
    },
  ];
};

export const checkUploadSchedule: Check = ({ spec }) =>
  spec?.backup?.everyHours === 0 && spec.backup.upload !== undefined
    ? [
        {
          code: 'hours-invalid',
          path: ['spec', 'backup', 'everyHours'],
          message: 'everyHours turns snapshots off, but upload asks for them',
          why: 'the control planes would upload nothing',
          fix: 'write a number from 1 to 168, or remove upload',
        },
      ]
    : [];
