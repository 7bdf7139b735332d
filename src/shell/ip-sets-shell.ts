import { quote } from './quote.ts';
import { programText } from './shell-file.ts';

/**
 * `kw_ip_sets_away PATTERN`: destroys the ipsets with such names, whose rules are already gone. Nodes have no `ipset`
 * program, so Perl asks the kernel itself. Debian always has Perl.
 * Without it, the ipsets stay until the next boot and do nothing.
 */
export const IP_SETS_SHELL = `kw_ip_sets_away() {
  command -v perl > /dev/null || return 0
  perl -e ${quote(programText('shell/ip-sets-away.pl'))} "$1" || :
}`;
