import { settingOf } from '../../../facts/machine/components.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-view.ts';
import { componentOn, seenMachines } from './evidence/machine.ts';
import { severityOfNamed, whomServerNames } from './evidence/servers.ts';
import { superAdminFiles, superAdminMounts } from './evidence/super-admin-files.ts';
import { SUPER_ADMIN_FILE } from '../../../rules/evidence/shared-texts.ts';

export const apiServerInsecure = defineAuditRule({
  code: 'api-server-insecure',
  severity: 'warning',
  title: 'an API server does not check what clients may do',
  why: 'every node and pod that reaches it can do everything in the cluster',
  fix: 'set --authorization-mode of the API server to Node,RBAC in its manifest and in extraArgs of the ConfigMap kube-system/kubeadm-config',
  judge: (view) =>
    view.controlPlanes.flatMap((machine) => {
      const apiServer = componentOn(machine, 'kube-apiserver');
      const mode = settingOf(apiServer, 'authorization-mode');
      if (apiServer === undefined || settingOf(apiServer, 'authorization-config') !== undefined) return [];
      const modes = (mode?.value ?? 'AlwaysAllow').split(',');
      return complainOf(
        modes.includes('AlwaysAllow')
          ? [
              mode === undefined
                ? 'kube-apiserver has no --authorization-mode: everything is allowed'
                : `${mode.where}: --authorization-mode=${mode.value}`,
            ]
          : [],
        { node: machine.name },
      );
    }),
});

export const joinInsecure = defineAuditRule({
  code: 'join-insecure',
  severity: 'warning',
  title: 'a machine does not verify the API server',
  why: 'an attacker who pretends to be the API server gets the credentials of the node or the administrator, and can run any pod there',
  fix: "join with the hash of the cluster's CA (--discovery-token-ca-cert-hash), and put certificate-authority-data into the kubeconfig in place of insecure-skip-tls-verify",
  judge: (view) =>
    seenMachines(view).flatMap(({ name, facts }) =>
      complainOf(
        [
          ...facts.joinFiles.flatMap(({ path, skipsVerification }) =>
            skipsVerification === undefined
              ? []
              : [`${path}:${skipsVerification.line}: unsafeSkipCAVerification is true`],
          ),
          ...Object.entries(facts.kubeconfigs).flatMap(([path, { skipsVerification }]) =>
            skipsVerification ? [`${path}: insecure-skip-tls-verify is true`] : [],
          ),
        ],
        { node: name },
      ),
    ),
});

export const tokenEndless = defineAuditRule({
  code: 'token-endless',
  severity: 'warning',
  title: 'a bootstrap token never expires',
  why: 'anyone who finds it in a shell history or a log can join a machine at any time and get the secrets of its pods',
  fix: 'delete it with kubeadm token delete. For each join, create a token that is valid for a few minutes',
  isRepaired: true,
  judge: ({ cluster }) => {
    if (cluster?.tokens.state !== 'known') return [];
    const endless = cluster.tokens.value.filter(({ expires }) => expires === undefined);
    return complainOf(
      endless.map(
        ({ id, description }) => `token ${id}${description === '' ? '' : ` (${description})`} has no expiration`,
      ),
      { repair: { kind: 'delete-tokens', ids: endless.map(({ id }) => id) } },
    );
  },
});

export const tokenExpired = defineAuditRule({
  code: 'token-expired',
  severity: 'warning',
  title: 'expired bootstrap tokens still exist',
  why: 'the controller manager deletes expired tokens. If they still exist, its token cleaner does not run, and other tokens will stay too',
  fix: 'delete it with kubeadm token delete. Check that --controllers of kube-controller-manager has tokencleaner',
  isRepaired: true,
  judge: ({ cluster, now }) => {
    if (cluster?.tokens.state !== 'known') return [];
    const expired = cluster.tokens.value.filter(
      ({ expires }) => expires !== undefined && Date.parse(expires) < now.getTime() - TOLERANCE_MS,
    );
    return complainOf(
      expired.map(
        ({ id, description, expires }) =>
          `token ${id}${description === '' ? '' : ` (${description})`} expired at ${expires ?? ''}`,
      ),
      { repair: { kind: 'delete-tokens', ids: expired.map(({ id }) => id) } },
    );
  },
});

/** The token cleaner runs within seconds, but clocks may differ by more. */
const TOLERANCE_MS = 600_000;

/** Guides for virtual IP addresses from a static pod recommend this. */
export const superAdminInPod = defineAuditRule({
  code: 'super-admin-in-pod',
  severity: 'warning',
  title: 'a static pod uses super-admin.conf',
  why: 'an attacker in that pod can do everything in the cluster, without any authorisation check. On control planes without the file, the pod does not start',
  fix: 'give the pod a kubeconfig with the rights that it needs, at a path that every control plane has, and delete super-admin.conf',
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      complainOf(
        superAdminMounts(machine).map((where) => `${where} mounts super-admin.conf`),
        { node: machine.name },
      ),
    ),
});

/** `kubeadm init` leaves it only on the node where it ran. */
export const superAdminConf = defineAuditRule({
  code: 'super-admin-conf',
  severity: 'warning',
  title: 'super-admin.conf is on a machine',
  ...SUPER_ADMIN_FILE,
  fix: 'delete the file. If you ever need it, kubeadm init phase kubeconfig super-admin creates it again',
  isRepaired: true,
  judge: (view) => {
    const files = seenMachines(view).flatMap((machine) =>
      superAdminMounts(machine).length > 0
        ? []
        : superAdminFiles(machine).map((path) => ({ node: machine.name, path })),
    );
    const [first, ...others] = files;
    return complainOf(
      files.map(({ node, path }) => `${node}: ${path} exists`),
      {
        ...(first !== undefined && others.length === 0 && { node: first.node }),
        repair: { kind: 'remove-files', files },
      },
    );
  },
});

/** The file names the control plane through which the node joined. */
export const joinFileLeft = defineAuditRule({
  code: 'join-file-left',
  severity: 'notice',
  title: 'a machine still has a join configuration that names one control plane',
  why: 'nothing uses it any more. A new join with it depends on that control plane, and it may contain a token',
  fix: 'delete the file. New nodes should join by a name that all control planes serve',
  isRepaired: true,
  judge: (view) => {
    const left = seenMachines(view).flatMap((machine) =>
      machine.facts.joinFiles.flatMap(({ path, endpoint }) => {
        const whom = endpoint === undefined ? undefined : whomServerNames(view, endpoint.text, machine);
        const words = whom?.kind === 'one' || whom?.kind === 'nobody' ? whom.words : undefined;
        return endpoint === undefined ||
          whom === undefined ||
          words === undefined ||
          severityOfNamed(view, whom) === 'notice'
          ? []
          : [
              {
                node: machine.name,
                path,
                line: `${machine.name}: ${path}:${endpoint.line}: apiServerEndpoint ${endpoint.text}: ${words}`,
              },
            ];
      }),
    );
    return complainOf(
      left.map(({ line }) => line),
      { repair: { kind: 'remove-files', files: left.map(({ node, path }) => ({ node, path })) } },
    );
  },
});
