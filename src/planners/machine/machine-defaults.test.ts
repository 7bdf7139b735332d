import { expect, it } from 'vitest';
import { NO_FEATURES } from '../../model/features.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import { runtimeFiles } from '../files/runtime.ts';
import { hostsText } from '../files/system.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';
import { withHost } from '../testing/running.ts';

const cluster = clusterOf(plainEntry);

function textsWith(change: Parameters<typeof withHost>[2]): string {
  const { plan } = planDeploy(inputFor(cluster, withHost(bareMachines(cluster), 'w-1', change)));
  return Object.values(plan.texts).join('');
}

it('leaves /etc/hosts alone if other lines follow that of the endpoint', () => {
  const text = `${hostsText('', cluster.wide.endpoint)}10.0.0.5 registry\n\n`;
  expect(hostsText(text, cluster.wide.endpoint)).toBe(text);
});

it('gives pods the file limit of the login only in older clusters', () => {
  const low = { hasCapSysResource: true, openFilesHardLimit: 4096 };
  expect(textsWith(({ platform }) => ({ platform: { ...platform, ...low } })).includes('NOFILE=4096')).toBe(false);
  expect(runtimeFiles('pause', {}, { platform: low }, NO_FEATURES)[1]?.text).toContain('NOFILE=4096');
});

it.each([true, false])("gives pods the resolver that the machine uses: systemd's is %s", (isUsed) => {
  const traits = { isResolvedActive: true, ...(!isUsed && { isResolvedBypassed: true as const }) };
  const texts = textsWith(({ platform }) => ({ platform: { ...platform, ...traits } }));
  expect(texts.includes('/run/systemd/resolve/resolv.conf')).toBe(isUsed);
});

it('keeps needrestart away from steps and services, where it is installed', () => {
  const file = { type: 'file', sha256: 'f00d', sizeBytes: 1, mode: '644', owner: 'root:root' } as const;
  const texts = textsWith(({ files }) => ({ files: { ...files, '/etc/needrestart/needrestart.conf': file } }));
  const [, pattern = '^$'] = /^\$nrconf\{override_rc\}\{qr\((.*)\)\} = 0;$/m.exec(texts) ?? [];
  const ours = ['kubewright-1-w-1_2fprepare', 'kubewright-api-proxy', 'kubelet', 'containerd'];
  expect([...ours, 'ssh'].filter((unit) => new RegExp(pattern).test(`${unit}.service`))).toEqual(ours);
  expect(textsWith(() => ({})).includes('nrconf')).toBe(false);
});
