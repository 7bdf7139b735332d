import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { askKubeadm } from '../../../src/app/releases/kubeadm-tags.ts';
import { everyRelease, isForNewClusters, minors } from '../../../src/catalogue/catalogue.ts';
import { bareHost } from '../../../src/facts/bare-host.ts';
import { etcdVersionIn } from '../../../src/facts/node-versions.ts';
import { contextOf } from '../../../src/model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../../src/model/control-plane-components.ts';
import { ALL_FEATURES } from '../../../src/model/features.ts';
import { flagsOfHelp } from '../../../src/model/flag-help.ts';
import { unclassified } from '../../../src/model/flag-table.ts';
import type { FieldTypes } from '../../../src/model/flag-type.ts';
import { mergedSettings } from '../../../src/model/known-settings.ts';
import { isBefore } from '../../../src/model/kubernetes-version.ts';
import {
  joinConfiguration,
  phaseConfiguration,
  PIN_MARK,
  TOKEN_MARK,
  upgradeConfiguration,
} from '../../../src/planners/documents/kubeadm-node.ts';
import { clusterConfiguration, restoredMember } from '../../../src/planners/documents/kubeadm-shared.ts';
import { nodeText, sharedText } from '../../../src/planners/documents/shared-text.ts';
import { wantedCommand } from '../../../src/planners/settings/static-pod-command.ts';
import { commandIn } from '../../../src/planners/settings/static-pod-manifest.ts';
import { clusterOf, plainEntry } from '../../../src/planners/testing/any-cluster.ts';
import { runProgram } from '../../../src/process/run-program.ts';
import { compareStrings } from '../../../src/util/canonical-json.ts';
import { condaKubernetes } from '../../lab-support/conda-kubernetes.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';

// The programs come from conda-forge, so that nothing is compiled. This needs micromamba, and no lab.

const scratch = scratchDirectory();
const anyFields = mergedSettings(minors.map(({ settings }) => settings)).fields;
const KINDS = {
  KubeletConfiguration: 'kubelet.config.k8s.io/v1beta1',
  KubeProxyConfiguration: 'kubeproxy.config.k8s.io/v1alpha1',
} as const;

interface Ran {
  readonly stdout: string;
  readonly stderr: string;
  readonly manifest: (program: string) => string;
}

/** A document with all these fields. Some of the texts are durations. */
function documentWith(fields: FieldTypes, under = ''): object {
  const own = Object.entries(fields).filter(
    ([path]) => path.startsWith(under) && !path.slice(under.length).includes('.'),
  );
  return Object.fromEntries(
    own.map(([path, type]) => [
      path.slice(under.length),
      type === 'group' ? documentWith(fields, `${path}.`) : type === 'text' ? '1s' : null,
    ]),
  );
}

describe.each(everyRelease.filter(({ kubernetes }) => !isForNewClusters(kubernetes)))(
  'the real programs of Kubernetes $kubernetes',
  ({ kubernetes, settings, tags, images, versions }) => {
    const folder = join(scratch, `of-${kubernetes}`);
    let programs = '';
    const pathOf = (name: string): string => join(programs, name);
    const cluster = clusterOf({ ...plainEntry, version: kubernetes });
    const context = contextOf(cluster, cluster.nodes[0]!);
    const traits = bareHost('cp-1');
    const init = nodeText({ ...phaseConfiguration(context, traits), patches: undefined });
    const shared = sharedText(clusterConfiguration(cluster.wide, ALL_FEATURES));

    /** `manifest` reads one that this run has written. kubeadm 1.31 writes them into a folder below the given one. */
    async function kubeadm(words: readonly string[], ...documents: readonly string[]): Promise<Ran> {
      const own = mkdtempSync(join(folder, 'run-'));
      writeFileSync(join(own, 'kubeadm.yaml'), documents.join('\n---\n'));
      const { stdout, stderr } = await runProgram(
        pathOf('kubeadm'),
        [...words, '--config', join(own, 'kubeadm.yaml')],
        { env: { KUBEADM_INIT_DRYRUN_DIR: own } },
      );
      const written = readdirSync(own, { recursive: true, encoding: 'utf8' });
      return {
        stdout,
        stderr,
        manifest: (program) =>
          readFileSync(join(own, written.find((path) => path.endsWith(`${program}.yaml`)) ?? program), 'utf8'),
      };
    }

    beforeAll(async () => {
      mkdirSync(folder);
      programs = await condaKubernetes(kubernetes, scratch);
    });

    it.each(['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet'] as const)(
      '%s has the recorded flags, and the table classifies them',
      async (name) => {
        const { stdout } = await runProgram(pathOf(name), ['--help']);
        expect(settings.flags[name]).toEqual(
          [...new Set(flagsOfHelp(stdout).map((flag) => flag.name))].sort(compareStrings),
        );
        expect(unclassified(name, stdout)).toEqual([]);
      },
    );

    it.each(['KubeletConfiguration', 'KubeProxyConfiguration'] as const)(
      'of the fields of %s in any release, kubeadm knows the recorded ones',
      async (kind) => {
        const { stderr } = await kubeadm(
          ['config', 'images', 'list'],
          init,
          shared,
          JSON.stringify({ ...documentWith(anyFields[kind]), apiVersion: KINDS[kind], kind }),
        );
        const unknown = new Set([...stderr.matchAll(/unknown field \\?"([\w.]+)/g)].map(([, path = '']) => path));
        const isKnown = (path: string): boolean => !unknown.has(path) && !unknown.has(path.split('.')[0] ?? '');
        expect(Object.keys(anyFields[kind]).filter(isKnown).toSorted()).toEqual(
          Object.keys(settings.fields[kind]).toSorted(),
        );
      },
    );

    it('kubeadm names the recorded images', async () => {
      expect(await askKubeadm(pathOf('kubeadm'), kubernetes, new AbortController().signal)).toEqual(tags);
    });

    it('kubeadm writes the commands that a running control plane is compared with', async () => {
      const servers = await kubeadm(['init', 'phase', 'control-plane', 'all', '--dry-run'], init, shared);
      const member = await kubeadm(['init', 'phase', 'etcd', 'local', '--dry-run'], init, shared);
      for (const component of controlPlaneComponents) {
        const program = CONTROL_PLANE_PROGRAMS[component];
        const text = (component === 'etcd' ? member : servers).manifest(program);
        const found = commandIn(text, program) ?? [];
        expect(found.toSorted()).toEqual(
          wantedCommand(component, context, {
            found,
            defaults: ALL_FEATURES,
            etcdVersion: etcdVersionIn(program, text),
          }).toSorted(),
        );
        expect(
          found.slice(1).filter((word) => !settings.flags[program].includes(word.slice(2).split('=')[0] ?? '')),
        ).toEqual([]);
      }
    });

    it('kubeadm gives an adopted member of etcd 3.5 the flags of that version', async () => {
      const { manifest } = await kubeadm(
        ['init', 'phase', 'etcd', 'local', '--dry-run'],
        init,
        sharedText(restoredMember(cluster.wide, ALL_FEATURES, images['etcd-bridge'])),
      );
      const text = manifest('etcd');
      const found = commandIn(text, 'etcd') ?? [];
      expect(text).toContain(images['etcd-bridge']);
      expect(found.toSorted()).toEqual(
        wantedCommand('etcd', context, {
          found,
          defaults: ALL_FEATURES,
          etcdVersion: versions['etcd-bridge'],
        }).toSorted(),
      );
    });

    it('kubeadm accepts the configuration for a join', async () => {
      const text = nodeText(joinConfiguration(context, traits));
      const { stdout } = await kubeadm(
        ['config', 'validate'],
        text.replace(TOKEN_MARK, 'abcdef.0123456789abcdef').replace(PIN_MARK, `sha256:${'0'.repeat(64)}`),
      );
      expect(stdout.trim()).toBe('ok');
    });

    it('kubeadm has the phases and the configuration of an upgrade, from 1.32 on', async () => {
      const phasesOf = async (verb: string): Promise<readonly string[]> =>
        (await runProgram(pathOf('kubeadm'), ['upgrade', verb, '--help'])).stdout
          .split('```')[1]
          ?.match(/^[a-z-]+/gm) ?? [];
      const since132 = [
        ['preflight', 'control-plane', 'upload-config', 'kubelet-config', 'bootstrap-token', 'addon', 'post-upgrade'],
        ['preflight', 'control-plane', 'kubelet-config', 'addon', 'post-upgrade'],
      ];
      expect([await phasesOf('apply'), await phasesOf('node')]).toEqual(
        isBefore(kubernetes, '1.32') ? [[], ['preflight', 'control-plane', 'kubelet-config']] : since132,
      );
      const { stdout } = await kubeadm(
        ['config', 'validate'],
        init,
        shared,
        nodeText(upgradeConfiguration(context, traits)),
      );
      expect(stdout.trim()).toBe('ok');
    });
  },
);
