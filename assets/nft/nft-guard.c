/*
 * Keeps Debian 12's nft 1.0.6 from crashing on the sets of other software.
 *
 * nft stores a note with each set, from which it prints "typeof". Since 1.1.2, it writes notes of a kind for which
 * older versions call a null pointer (kubernetes/kubernetes issue 136786). They read the sets of all tables before
 * most commands. This library is preloaded, and hides such notes. nft then uses the type that the kernel has.
 */
#define NEXT_LIBRARY ((void *)-1L)

/* The numbers are from libnftnl's set.h and udata.h, and from nft's expression.h. */
enum { SET_TABLE = 0, SET_NOTES = 13 };
enum { NOTE_KEY = 3, NOTE_DATA = 4, NOTE_UNKNOWN = 0xff };
enum { FIELD_KIND = 0, KIND_CONSTANT = 4 };

void *dlsym(void *library, const char *name);
int strcmp(const char *one, const char *other);

typedef const void *getter(const void *set, unsigned short attribute, unsigned int *size);

/* A note is one byte of type, one of length, and its value. This value starts with a field of the same form. */
static int is_of_constant(const unsigned char *note) {
  unsigned int kind;
  if (note[1] < 2 + sizeof kind || note[2] != FIELD_KIND) return 0;
  __builtin_memcpy(&kind, note + 4, sizeof kind);
  return kind == KIND_CONSTANT;
}

const void *nftnl_set_get_data(const void *set, unsigned short attribute, unsigned int *size) {
  static getter *get;
  if (!get) get = (getter *)dlsym(NEXT_LIBRARY, "nftnl_set_get_data");
  unsigned char *notes = (unsigned char *)get(set, attribute, size);
  if (attribute != SET_NOTES || !notes) return notes;

  /* kube-proxy's own notes stay, unless a newer nft has restored its table from a file. */
  unsigned int name_size;
  const char *table = get(set, SET_TABLE, &name_size);
  int is_own = table && strcmp(table, "kube-proxy") == 0;
  for (unsigned int at = 0; at + 2 <= *size && at + 2 + notes[at + 1] <= *size; at += 2 + notes[at + 1]) {
    int is_of_type = notes[at] == NOTE_KEY || notes[at] == NOTE_DATA;
    if (is_of_type && (!is_own || is_of_constant(notes + at))) notes[at] = NOTE_UNKNOWN;
  }
  return notes;
}
