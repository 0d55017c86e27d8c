#include "tern_allocator.h"

#include <stdbool.h>
#include <string.h>

#if __has_include(<jemalloc/jemalloc.h>)
#include <jemalloc/jemalloc.h>
#endif

/* Where the kernel gives huge pages unasked, an idle API server would take 30 MB more. Without the background
 * thread, free pages go back to the system only while a process keeps allocating. */
#define COMMON_OPTIONS "thp:never,background_thread:true,max_background_threads:1"

/* An older jemalloc would print a warning about these options. */
#if JEMALLOC_VERSION_MAJOR * 100 + JEMALLOC_VERSION_MINOR >= 503
#define FEW_CACHED_OBJECTS ",tcache_nslots_small_max:20"
#define MANY_CACHED_OBJECTS ",tcache_nslots_small_min:200"
#else
#define FEW_CACHED_OBJECTS ""
#define MANY_CACHED_OBJECTS ""
#endif

const char *malloc_conf = COMMON_OPTIONS;

/* These roles run on every node or mostly wait, so their memory counts for more than the speed of `malloc`. */
static const char *const light_roles[] = {
    "balance", "cloud-controller-manager", "dashboard", "dns", "kubelet", "machine", "node-machine",
    "node-network", "proxy", "up", NULL,
};

/* These can be busy, but do nearly all their work on one thread. */
static const char *const serial_roles[] = {"controller-manager", "node", "scheduler", NULL};

static const char *const archiver_roles[] = {"backup", "snapshot", NULL};

static const char *const member_roles[] = {"etcd", "master", NULL};

static bool is_among(const char *role, const char *const *roles) {
  while (*roles && strcmp(role, *roles) != 0) roles++;
  return *roles != NULL;
}

static void choose_options(int count, char **arguments, char **environment) {
  (void)environment;
  if (count < 2) return;
  if (is_among(arguments[1], light_roles)) {
    malloc_conf = COMMON_OPTIONS ",narenas:1,lg_tcache_max:8" FEW_CACHED_OBJECTS;
  } else if (is_among(arguments[1], serial_roles)) {
    malloc_conf = COMMON_OPTIONS ",narenas:1,lg_tcache_max:12";
  } else if (is_among(arguments[1], archiver_roles)) {
    /* A segment passes through several threads. In one arena, each step reuses the pages that the last has freed. */
    malloc_conf = COMMON_OPTIONS ",narenas:1,oversize_threshold:0";
  } else if (strcmp(arguments[1], "apiserver") == 0) {
    /* Requests begin and end in batches, which overflow the 20 objects that a thread keeps of the larger sizes. */
    malloc_conf = COMMON_OPTIONS MANY_CACHED_OBJECTS;
  } else if (is_among(arguments[1], member_roles)) {
    /* A checkpoint frees megabytes in one piece. By default jemalloc splits no piece that is over 64 times the size
     * that it needs, so the next values would fault in new pages while those are still resident. */
    malloc_conf = COMMON_OPTIONS ",lg_extent_max_active_fit:16";
  }
}

/* The libraries' initializers allocate, and only this array runs before them. */
__attribute__((used, section(".preinit_array"))) static void (*const before_libraries)(int, char **, char **) =
    choose_options;
