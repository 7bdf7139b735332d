import { expect, it } from 'vitest';
import { bucketUrl } from './bucket-url.ts';

it.each([
  [undefined, 'https://s3.eu-west-1.amazonaws.com/backups'],
  ['https://backups.oss-cn-hangzhou.aliyuncs.com', 'https://backups.oss-cn-hangzhou.aliyuncs.com'],
  ['https://backups.cos.ap-beijing.myqcloud.com:443/', 'https://backups.cos.ap-beijing.myqcloud.com'],
  ['https://s3.cn-north-1.amazonaws.com.cn', 'https://s3.cn-north-1.amazonaws.com.cn/backups'],
  ['https://backups.example.com', 'https://backups.example.com/backups'],
  ['https://backups-2.s3.example.com', 'https://backups-2.s3.example.com/backups'],
])('finds the bucket backups at the endpoint %s', (endpoint, url) => {
  expect(bucketUrl('backups', 'eu-west-1', endpoint)).toBe(url);
});
