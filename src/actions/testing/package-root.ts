import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { FakeRoot } from './run-compiled.ts';

export interface TestPackage {
  readonly name: string;
  /** Version 1 is installed, and version 2 is in the repository. */
  readonly version: 1 | 2;
  /** A package of which it needs version 2. */
  readonly needs?: string;
  readonly replaces?: string;
}

/** Runs shell in the root's folder, with the programs that its scripts get. */
export function inRoot(root: FakeRoot, shell: string): string {
  const env = { PATH: `${root.at('bin')}:/usr/bin:/bin`, HOME: root.path };
  return execFileSync('sh', ['-ec', shell], { cwd: root.path, env, encoding: 'utf8', stdio: 'pipe' });
}

function write(path: string, lines: readonly (string | undefined)[]): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${lines.filter((line) => line !== undefined).join('\n')}\n`);
}

/** Points the real apt and dpkg to `system` below the root. Each package has the file `/etc/NAME.conf`. */
export function prepareApt(root: FakeRoot, packages: readonly TestPackage[]): void {
  const system = root.at('system');
  for (const { name, version, needs, replaces } of packages) {
    const folder = root.at(`v${version}`, name);
    write(`${folder}/DEBIAN/control`, [
      `Package: ${name}\nSource: ${name.replace(/-.*/, '')}\nVersion: ${version}`,
      'Architecture: all\nMaintainer: test\nDescription: test',
      needs && `Depends: ${needs} (>= 2)`,
      replaces && `Conflicts: ${replaces}`,
    ]);
    write(`${folder}/DEBIAN/conffiles`, [`/etc/${name}.conf`]);
    write(`${folder}/etc/${name}.conf`, [`version ${version}`]);
  }
  write(`${system}/etc/apt/sources.list`, [`deb [trusted=yes] file:${root.at('v2')} ./`]);
  write(root.at('apt.conf'), [`Dir "${system}";`, `Dir::Bin::dpkg "${root.at('bin', 'dpkg')}";`]);
  // dpkg also reads the settings of this machine, which may answer its questions.
  const options = `--root=${system} --log=/dev/null --force-not-root,bad-path --refuse-confold,confdef,confnew`;
  root.standIn('dpkg', `exec /usr/bin/dpkg ${options} "$@"`);
  root.standIn('dpkg-query', `exec /usr/bin/dpkg-query --admindir=${system}/var/lib/dpkg "$@"`);
  root.standIn('apt-get', `APT_CONFIG=${root.at('apt.conf')} exec /usr/bin/apt-get "$@"`);
  inRoot(
    root,
    `for d in lib/dpkg lib/apt/lists/partial cache/apt/archives/partial log/apt; do mkdir -p system/var/$d; done
    for d in v?/*; do chmod 755 $d/DEBIAN; dpkg-deb -Znone --build $d; done
    dpkg -i v1/*.deb
    cd v2
    for f in *.deb; do
      cat \${f%.deb}/DEBIAN/control
      printf 'Filename: ./%s\\nSize: %s\\nSHA256: %.64s\\n\\n' $f $(stat -c %s $f) "$(sha256sum $f)"
    done > Packages`,
  );
}

/** Points the real dnf and rpm to `system` below the root. As on RHEL, dnf wants the best version. */
export function prepareDnf(root: FakeRoot, packages: readonly TestPackage[]): void {
  const system = root.at('system');
  for (const version of [1, 2]) {
    const sections = packages
      .filter((each) => each.version === version)
      .flatMap(({ name, needs, replaces }) => [
        `%package -n ${name}\nSummary: test`,
        needs && `Requires: ${needs} >= 2`,
        replaces && `Obsoletes: ${replaces} < 2`,
        `%description -n ${name}\n%files -n ${name}`,
      ]);
    const head = `Name: all\nVersion: ${version}\nRelease: 1\nSummary: test\nLicense: none\nBuildArch: noarch`;
    write(root.at(`v${version}.spec`), [head, '%description', ...sections]);
  }
  write(root.at('dnf.conf'), [
    '[main]\nbest=True\nplugins=0\nreposdir=/dev/null',
    `[test]\nname=test\ngpgcheck=0\nbaseurl=file://${root.at('v2')}`,
  ]);
  const asRoot = process.getuid?.() === 0 ? 'exec' : 'exec unshare --map-root-user';
  root.standIn('rpm', `${asRoot} /usr/bin/rpm --root ${system} "$@"`);
  root.standIn('dnf', `${asRoot} /usr/bin/dnf -c ${root.at('dnf.conf')} --installroot ${system} --releasever 9 "$@"`);
  inRoot(
    root,
    `for v in v1 v2; do rpmbuild --quiet -bb --define "_rpmdir $PWD/$v" $v.spec; done
    createrepo_c --quiet --no-database v2
    rpm --install v1/noarch/*.rpm`,
  );
}
