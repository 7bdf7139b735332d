import type { AdminKubeconfig } from '../../app/kubeconfigs/kubeconfig.ts';
import { AppError } from '../../errors/app-error.ts';
import type { CliContext } from '../context.ts';
import type { FileFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/sudo-flags.ts';
import { say } from '../terminal.ts';
import { withFleet } from '../run/with-fleet.ts';
import { loginOf, type LoginFlags } from '../../app/kubeconfigs/login-flags.ts';

export interface KubeconfigFlags extends FileFlag, SudoFlags, LoginFlags {
  readonly direct?: boolean;
  readonly out?: string;
  /** An empty value means the user's own kubeconfig. */
  readonly merge?: string;
  readonly context?: string;
}

export async function kubeconfig(this: CliContext, flags: KubeconfigFlags): Promise<void> {
  const { file, out, merge, context, direct, user: _user, group: _group, ttl: _ttl, ...sudo } = flags;
  const login = loginOf(flags);
  if (out !== undefined && merge !== undefined)
    throw new AppError(
      'usage',
      '--out and --merge cannot be used together: --out writes a new file, --merge changes an existing one',
    );
  if (context !== undefined && merge === undefined)
    throw new AppError('usage', '--context needs --merge: it names the entry in the merged file', {
      hint: 'add --merge',
    });
  const { adminKubeconfig, checkKubeconfigPath, withLogin, writeKubeconfig } = await this.verbs.kubeconfig();
  if (out !== undefined) await checkKubeconfigPath(out);
  await withFleet(this, { file, sudo, onlyLooks: true }, async ({ loaded, fleet }) => {
    const request = { cluster: loaded.cluster, fleet, signal: this.interruption.signal, isDirect: direct };
    const admin = await adminKubeconfig(request);
    const issued = login && (await withLogin(admin, login, request));
    if (issued !== undefined)
      say(
        this.terminal,
        `the login ${issued.entries.name} expires at ${issued.expires.toISOString().slice(0, 19)}Z. ` +
          'It has the rights that RBAC gives its user and groups',
      );
    const made = issued ?? admin;
    if (merge !== undefined) return mergeInto(this, made, { path: merge === '' ? undefined : merge, context });
    if (out === undefined) {
      this.terminal.stdout.write(made.text);
      return;
    }
    await writeKubeconfig(out, made.text);
    say(
      this.terminal,
      `wrote ${out}, which reaches the cluster through ${made.through}; next: kubectl --kubeconfig ${out} get nodes`,
    );
  });
}

interface Target {
  readonly path: string | undefined;
  readonly context: string | undefined;
}

async function mergeInto(
  { terminal, verbs }: CliContext,
  { through, entries }: AdminKubeconfig,
  target: Target,
): Promise<void> {
  const { mergeKubeconfig } = await verbs.kubeconfig();
  const { path, context, backup, currentContext } = await mergeKubeconfig(entries, target);
  say(terminal, `context ${context} in ${path} reaches the cluster through ${through}`);
  if (backup !== undefined) say(terminal, `copy of the old file: ${backup}`);
  const file = target.path === undefined ? '' : ` --kubeconfig ${path}`;
  say(
    terminal,
    currentContext === context
      ? `next: kubectl${file} get nodes`
      : `the current context stays ${currentContext}; next: kubectl${file} --context ${context} get nodes`,
  );
}
