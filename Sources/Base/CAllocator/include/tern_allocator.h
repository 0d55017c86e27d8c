#pragma once

/* jemalloc's options, which it reads before `main`; MALLOC_CONF in the environment overrides them. */
extern const char *malloc_conf;
