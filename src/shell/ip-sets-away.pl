# Destroys the ipsets whose names match its argument, with ipset's protocol 6 over netlink.

use Socket;
alarm 10;
my ($request, $ack, $dump, $destroy, $list) = (1, 4, 0x300, 0x603, 0x607);
socket(my $kernel, 16, SOCK_RAW, 12) or exit;
sub attribute { my ($type, $value) = @_; my $size = 4 + length $value;
  pack("SSa*", $size, $type, $value) . "\0" x (-$size % 4) }
sub ask { my ($type, $flags, @more) = @_; my $body = pack("CCn", 2, 0, 0) . join "",
  attribute(1, pack "C", 6), @more; send $kernel, pack("LSSLL", 16 + length $body, $type, $flags, 0, 0) . $body, 0 }
ask($list, $request | $dump) or exit;
my %sets;
READ: while (defined recv $kernel, my $answer, 1 << 20, 0) {
  while (length $answer >= 16) {
    my ($size, $type) = unpack "LS", $answer;
    last READ if $type == 2 || $type == 3 || $size < 16;
    $sets{$1} = 1 if substr($answer, 16, $size - 16) =~ /\0($ARGV[0])\0/;
    $answer = substr $answer, ($size + 3) & ~3;
  }
}
for my $set (keys %sets) { ask($destroy, $request | $ack, attribute(2, "$set\0"));
  recv $kernel, my $done, 4096, 0 }
