import { command } from '../../shell/quote.ts';
import { REPOSITORY } from './traits.ts';

/** An RPM with a name of the RHEL family and the files of an installed Debian package. */
export interface RpmPackage {
  readonly name: string;
  readonly from: string;
  readonly provides?: string;
  /** If false, the files leave the system, and only the repository has them. */
  readonly isInstalled: boolean;
}

const WORK = '/tmp/rpm';

/**
 * `make_rpm NAME DEBIAN_PACKAGE PROVIDES`. Debian lists some files under /bin, /sbin and /lib,
 * which are links into /usr.
 */
function makeRpm(release: string): string {
  return `make_rpm() {
  dpkg-query --listfiles "$2" \
| sed -E '/^\\//!d; /^\\/usr\\/share\\/(bug|doc|info|lintian|locale|man)\\//d; s,^/(s?bin|lib)/,/usr/\\1/,' | sort -u |
    while read -r f; do [ ! -f "$f" ] || echo "$f"; done > ${WORK}/$1.files
  cat > ${WORK}/$1.spec <<END
%define __os_install_post %{nil}
%define _build_id_links none
%define _binary_payload w1.gzdio
Name: $1
Version: $(dpkg-query --show --showformat '\${source:Upstream-Version}' "$2" | sed 's/[^0-9.].*//')
Release: 1.el${release}
Summary: files of the Debian package $2
License: see the Debian package
AutoReqProv: no
Provides: $3
%description
%install
mkdir -p %{buildroot}
sed 's,^/,,' ${WORK}/$1.files | tar -C / -cf - -T - | tar -C %{buildroot} -xf -
%files
$(sed 's/.*/"&"/' ${WORK}/$1.files)
END
  rpmbuild --quiet -bb --define '_topdir ${WORK}' --define '_rpmdir ${REPOSITORY}' \
--define '_build_name_fmt %%{NAME}.rpm' ${WORK}/$1.spec
}`;
}

/**
 * Shell that builds the RPMs and their repository.
 * It enters installed ones in rpm's database, and deletes the files of the others.
 */
export function rpmPackages(release: string, packages: readonly RpmPackage[]): string {
  const names = (isInstalled: boolean): readonly string[] =>
    packages.filter((each) => each.isInstalled === isInstalled).map(({ name }) => name);
  return [
    `mkdir -p ${WORK} ${REPOSITORY}`,
    makeRpm(release),
    ...packages.map(({ name, from, provides = name }) => command('make_rpm', name, from, provides)),
    `createrepo_c --quiet ${REPOSITORY}`,
    command('rpm', '--install', '--justdb', '--nodeps', ...names(true).map((name) => `${REPOSITORY}/${name}.rpm`)),
    `${command('cat', ...names(false).map((name) => `${WORK}/${name}.files`))} | xargs -d '\\n' rm -f`,
    `rm -rf ${WORK}`,
  ].join('\n');
}
