#pragma once

/// Returns a file of the dashboard's page as UTF-8 with a terminating zero, or NULL if none has this name.
const char *_Nullable tern_dashboard_file(const char *_Nonnull name);
