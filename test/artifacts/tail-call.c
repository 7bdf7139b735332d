// Usage: tail-call tc|xdp NAME TABLE PIN [ATTACH_TYPE]
// Loads a program that passes packets only through a jump table, as those of Cilium and Calico do.
// Pins the table at TABLE, and the program at PIN. With ATTACH_TYPE, PIN is the program's link to the loopback device.
#include <linux/bpf.h>
#include <linux/pkt_cls.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SET(reg, value) {BPF_ALU64 | BPF_MOV | BPF_K, reg, 0, 0, value}
#define RETURN(value) SET(BPF_REG_0, value), {BPF_JMP | BPF_EXIT}

// The kernel requires zeros in all unused bytes, so each call clears the request.
static union bpf_attr request;

static int ask(int command) {
  int result = syscall(SYS_bpf, command, &request, sizeof request);
  if (result < 0) {
    fprintf(stderr, "bpf command %d: %m\n", command);
    exit(1);
  }
  memset(&request, 0, sizeof request);
  return result;
}

static int load(int is_xdp, const char *name, const struct bpf_insn *code, size_t bytes) {
  request.prog_type = is_xdp ? BPF_PROG_TYPE_XDP : BPF_PROG_TYPE_SCHED_CLS;
  request.expected_attach_type = is_xdp ? BPF_XDP : 0;
  request.insns = (size_t)code;
  request.insn_cnt = bytes / sizeof *code;
  request.license = (size_t)"";
  strncpy(request.prog_name, name, BPF_OBJ_NAME_LEN - 1);
  return ask(BPF_PROG_LOAD);
}

static void pin(int object, const char *path) {
  request.bpf_fd = object;
  request.pathname = (size_t)path;
  ask(BPF_OBJ_PIN);
}

int main(int argc, char **argv) {
  int is_xdp = strcmp(argv[1], "xdp") == 0;
  request.map_type = BPF_MAP_TYPE_PROG_ARRAY;
  request.key_size = request.value_size = sizeof(int);
  request.max_entries = 1;
  int table = ask(BPF_MAP_CREATE);
  pin(table, argv[3]);

  struct bpf_insn pass[] = {RETURN(is_xdp ? XDP_PASS : TC_ACT_UNSPEC)};
  int slot = 0, target = load(is_xdp, "pass", pass, sizeof pass);
  request.map_fd = table;
  request.key = (size_t)&slot;
  request.value = (size_t)&target;
  ask(BPF_MAP_UPDATE_ELEM);

  struct bpf_insn jump_or_drop[] = {
    {BPF_LD | BPF_DW | BPF_IMM, BPF_REG_2, BPF_PSEUDO_MAP_FD, 0, table}, {0},
    SET(BPF_REG_3, slot),
    {BPF_JMP | BPF_CALL, 0, 0, 0, BPF_FUNC_tail_call},
    RETURN(is_xdp ? XDP_DROP : TC_ACT_SHOT),
  };
  int object = load(is_xdp, argv[2], jump_or_drop, sizeof jump_or_drop);
  if (argc > 5) {
    request.link_create.prog_fd = object;
    request.link_create.target_ifindex = if_nametoindex("lo");
    request.link_create.attach_type = atoi(argv[5]);
    object = ask(BPF_LINK_CREATE);
  }
  pin(object, argv[4]);
}
