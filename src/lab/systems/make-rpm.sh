# `make_rpm NAME DEBIAN_PACKAGE PROVIDES`: builds an RPM from the files of a Debian package.
# Debian lists some files under /bin, /sbin and /lib, which are links into /usr.

WORK=
REPOSITORY=
RELEASE=

make_rpm() {
  dpkg-query --listfiles "$2" |
    sed -E '/^\//!d; /^\/usr\/share\/(bug|doc|info|lintian|locale|man)\//d; s,^/(s?bin|lib)/,/usr/\1/,' | sort -u |
    while read -r f; do [ ! -f "$f" ] || echo "$f"; done > "$WORK/$1.files"
  cat > "$WORK/$1.spec" <<END
%define __os_install_post %{nil}
%define _build_id_links none
%define _binary_payload w1.gzdio
Name: $1
Version: $(dpkg-query --show --showformat '${source:Upstream-Version}' "$2" | sed 's/[^0-9.].*//')
Release: 1.el$RELEASE
Summary: files of the Debian package $2
License: see the Debian package
AutoReqProv: no
Provides: $3
%description
%install
mkdir -p %{buildroot}
sed 's,^/,,' $WORK/$1.files | tar -C / -cf - -T - | tar -C %{buildroot} -xf -
%files
$(sed 's/.*/"&"/' "$WORK/$1.files")
END
  rpmbuild --quiet -bb --define "_topdir $WORK" --define "_rpmdir $REPOSITORY" \
    --define '_build_name_fmt %%{NAME}.rpm' "$WORK/$1.spec"
}
