#pragma once

// The files of the dashboard's page, each as UTF-8 with a terminating zero.
const char *_Nonnull tern_dashboard_html(void);
const char *_Nonnull tern_dashboard_css(void);
const char *_Nonnull tern_dashboard_js(void);
