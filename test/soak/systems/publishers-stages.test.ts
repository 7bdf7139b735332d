import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runClusterLife, type Life } from '../../../scripts/publishers/cluster-life.ts';
import { defaultVersion } from '../../../src/catalogue/catalogue.ts';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import { startForwardProxy } from '../../lab-support/forward-proxy.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';

describe('the stages of make test-publishers, on containers without internet access', () => {
  const life: Life = {
    system: 'debian-12',
    plugin: 'flannel',
    source: 'go',
    versions: [defaultVersion, '1.36.8'],
    suite: undefined,
    directory: scratchDirectory(),
    startProxy: (subnet) => startForwardProxy(gatewayOf(subnet), 'no host'),
  };

  it('keep the archive of diagnose and the consoles after a failure, and remove the lab', async () => {
    const startProxy: Life['startProxy'] = async (...args) => {
      await mustKubewright(['lab', 'ssh', 'kwpublish/w-1', '--', 'ip route delete default']);
      return life.startProxy(...args);
    };
    await expect(runClusterLife({ ...life, startProxy })).rejects.toMatchObject({ code: 'program-failed' });
    expect(String(execFileSync('tar', ['-tf', join(life.directory, 'diagnose.tar.gz')]))).toContain('nodes/cp-1/');
    expect(readFileSync(join(life.directory, 'w-1.log'), 'utf8')).toContain('Debian');
    expect((await mustKubewright(['lab', 'list'])).stdout).not.toContain('kwpublish');
  });

  it('build, change, upgrade and reset a cluster', () => expect(runClusterLife(life)).resolves.toBeUndefined());
});
