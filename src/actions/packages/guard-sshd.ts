/** If a socket starts sshd, its directory in /run exists only while the service runs. sshd checks it last. */
const SSHD_WORKS = `kw_sshd_works() {
  sshd_said=$(sshd -t 2>&1) || case $sshd_said in *'Missing privilege separation directory'*) ;; *) return 1 ;; esac
}`;

/** Runs the lines, and fails if sshd passed its own test before them, and no longer does. */
export function guardSshd(lines: readonly string[]): readonly string[] {
  return [
    SSHD_WORKS,
    'sshd_worked=yes; kw_sshd_works || sshd_worked=no',
    '(',
    ...lines,
    ')',
    'if [ "$sshd_worked" = yes ] && ! kw_sshd_works; then',
    `  printf 'sshd -t fails since the packages changed: %s\\n' "$sshd_said"`,
    "  echo 'new logins may fail: upgrade or repair OpenSSH from an open session or the console'",
    '  exit 1',
    'fi',
  ];
}
