# Reads the end of etcd's log (etcd, server/storage/wal). Each record is its length, a protobuf message with type and
# data, and padding. Prints the IDs of the member and the cluster, then term and index of the last committed entry and
# of the last entry. It needs no program of etcd, and works whether etcd runs or not.

use strict;
my ($member, $cluster, $committed, $last, @terms) = (0, 0, 0, 0);
sub fields {
  my ($bytes, $at, %fields) = (shift, 0);
  my $number = sub { my ($value, $shift) = (0, 0); while ($at < length $bytes) { my $byte = ord substr($bytes,
    $at++, 1); $value |= ($byte & 127) << $shift; $shift += 7; last if $byte < 128 } $value };
  while ($at < length $bytes) {
    my $key = $number->();
    if (($key & 7) == 0) { $fields{$key >> 3} = $number->() }
    elsif (($key & 7) == 2) { my $length = $number->();
      $fields{$key >> 3} = substr $bytes, $at, $length; $at += $length }
    else { last }
  }
  %fields;
}
for my $path (@ARGV) {
  open my $file, "<:raw", $path or next;
  while (read($file, my $head, 8) == 8) {
    my $size = unpack "Q<", $head or last;
    my ($length, $padding) = ($size & 0xffffffffffffff, $size >> 63 ? ($size >> 56) & 7 : 0);
    last if read($file, my $bytes, $length + $padding) < $length + $padding;
    my %record = fields(substr $bytes, 0, $length);
    my %data = fields($record{3} // "");
    if ($record{1} == 1) { ($member, $cluster) = @data{1, 2} }
    elsif ($record{1} == 2) {
      pop @terms while @terms && $terms[-1][0] >= $data{3};
      push @terms, [$data{3}, $data{2}] if !@terms || $terms[-1][1] != $data{2};
      $last = $data{3};
    }
    elsif ($record{1} == 3) { $committed = $data{3} if $data{3} }
    elsif ($record{1} == 5 && ($data{1} // 0) > $last) { @terms = ([$data{1}, $data{2}]); $last = $data{1} }
  }
}
my ($of) = grep { $_->[0] <= $committed } reverse @terms;
printf "%x|%x|%s|%s|%s|%s\n", $member, $cluster, $of ? $of->[1] : 0, $committed, @terms ? $terms[-1][1] : 0, $last;
