export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
command -v perl >/dev/null || { echo 'missing|perl'; exit 0; }
perl -e 'use strict; use Errno; use IO::Socket::INET; use IO::Select;
my ($nonce, $seconds, $address, @ports) = @ARGV; $0 = $nonce;
my $select = IO::Select->new; my %kind;
for (@ports) {
  my ($protocol, $port) = split /:/;
  my $socket = IO::Socket::INET->new(LocalAddr => $address, LocalPort => $port,
    Proto => $protocol, $protocol eq "tcp" ? (Listen => 64, ReuseAddr => 1) : ());
  print "bound|$protocol|$port|", ($socket ? "yes" : $!{EADDRINUSE} ? "busy" : "no"), "\n";
  if ($socket) { $select->add($socket); $kind{$socket} = $protocol; }
}
$| = 1;
my $pid = fork; die "fork: $!" unless defined $pid;
if ($pid) { print "pid|$pid\n"; exit 0; }
open STDIN, "<", "/dev/null"; open STDOUT, ">", "/dev/null"; open STDERR, ">", "/dev/null";
alarm $seconds;
while (1) {
  for my $socket ($select->can_read) {
    my $is = $kind{$socket} || "guest";
    if ($is eq "tcp") { my $guest = $socket->accept; $select->add($guest) if $guest; }
    elsif ($is eq "udp") { my $bytes = ""; my $from = recv($socket, $bytes, 65535, 0);
      send($socket, substr($bytes, 0, 8), 0, $from) if defined $from; }
    else { $select->remove($socket); close $socket; }
  }
}' 0123abcd 60 10.0.0.11 tcp:6443 udp:6443
