#include "tern_scheduling.h"

#include <stdatomic.h>

unsigned tern_thread_number(void) {
  static atomic_uint last;
  static _Thread_local unsigned number;
  if (number == 0)
    number = atomic_fetch_add_explicit(&last, 1, memory_order_relaxed) + 1;
  return number;
}
