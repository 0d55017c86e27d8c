#include "tern_allocator.h"

/* Where the kernel gives huge pages unasked, an idle API server would take 30 MB more. */
const char *malloc_conf = "thp:never";
