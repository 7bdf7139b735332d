export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
command -v perl >/dev/null || { echo 'missing|perl'; exit 0; }
perl -e 'use strict; use Errno; use Socket; use IO::Select;
my ($seconds, $mtu, @targets) = @ARGV;
my ($writing, $reading) = (IO::Select->new, IO::Select->new);
my (%index, %outcome, %size, %sockets); my $large = $mtu - 28;
my $names = sub { $_[0] == Errno::ECONNREFUSED ? "refused"
  : ($_[0] == Errno::EHOSTUNREACH || $_[0] == Errno::ENETUNREACH) ? "unreachable" : "silent" };
for my $i (0 .. $#targets) {
  my ($protocol, $address, $port) = split /:/, $targets[$i];
  my $is_tcp = $protocol eq "tcp";
  socket(my $socket, PF_INET, $is_tcp ? SOCK_STREAM : SOCK_DGRAM, 0) or next;
  $index{$socket} = $i; $outcome{$i} = "silent"; $sockets{$i} = $socket; $socket->blocking(0);
  if ($is_tcp) { setsockopt($socket, SOL_SOCKET, SO_LINGER, pack("ii", 1, 0)); }
  else { setsockopt($socket, 0, 10, pack("i", 2)); $size{$i} = "no"; }
  my $ok = connect($socket, pack_sockaddr_in($port, inet_aton($address)));
  if (!$is_tcp) { $reading->add($socket); next; }
  if ($ok || $!{EINPROGRESS}) { $writing->add($socket); } else { $outcome{$i} = $names->($! + 0); }
}
my ($end, $again) = (time + $seconds, 0);
while (time < $end && ($writing->count || $reading->count)) {
  if (time >= $again) {
    $again = time + 1;
    for my $socket ($reading->handles) {
      for my $bytes ("small", "large" . ("x" x ($large - 5))) {
        next if defined send($socket, $bytes, 0) || !$!{ECONNREFUSED} || $outcome{$index{$socket}} eq "open";
        $outcome{$index{$socket}} = "refused"; $reading->remove($socket); last;
      }
    }
  }
  my ($can_read, $can_write) = IO::Select->select($reading, $writing, undef, 0.1);
  for my $socket (@{$can_write || []}) {
    my $error = unpack "i", getsockopt($socket, SOL_SOCKET, SO_ERROR);
    $outcome{$index{$socket}} = $error ? $names->($error) : "open";
    $writing->remove($socket); close $socket;
  }
  for my $socket (@{$can_read || []}) {
    my ($i, $bytes) = ($index{$socket}, "");
    if (!defined recv($socket, $bytes, 64, 0)) { if ($outcome{$i} ne "open") { $outcome{$i} = $names->($! + 0);
      $reading->remove($socket); } next; }
    $outcome{$i} = "open"; $size{$i} = "yes" if $bytes =~ /^large/;
    $reading->remove($socket) if $size{$i} eq "yes";
  }
}
for my $i (sort { $a <=> $b } keys %outcome) {
  print "port|$i|$outcome{$i}\n";
  print "size|$i|$mtu|$size{$i}\n" if exists $size{$i} && $outcome{$i} eq "open";
}
print "complete\n";' $((4 * ${KW_FACTOR:-1})) 1500 tcp:10.0.0.11:6443 udp:10.0.0.11:6443
