#include "dashboard_page.h"

// The compiler lists embedded files among this file's dependencies, so a change of the page rebuilds it.
#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char html[] = {
#embed "page/index.html" suffix(, )
    0};

static const unsigned char css[] = {
#embed "page/dashboard.css" suffix(, )
    0};

static const unsigned char js[] = {
#embed "page/dashboard.js" suffix(, )
    0};

const char *tern_dashboard_html(void) { return (const char *)html; }
const char *tern_dashboard_css(void) { return (const char *)css; }
const char *tern_dashboard_js(void) { return (const char *)js; }
