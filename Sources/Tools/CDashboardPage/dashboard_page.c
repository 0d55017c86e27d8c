#include "dashboard_page.h"

#include <string.h>

#pragma clang diagnostic ignored "-Wc23-extensions"

// The compiler lists embedded files among this file's dependencies, so a change of the page rebuilds it.
static const struct {
  const char *name;
  const unsigned char *text;
} files[] = {
  {"index.html", (const unsigned char[]){
#embed "page/index.html" suffix(,)
    0}},
  {"dashboard.css", (const unsigned char[]){
#embed "page/dashboard.css" suffix(,)
    0}},
  {"dashboard.js", (const unsigned char[]){
#embed "page/dashboard.js" suffix(,)
    0}},
  {"dom.js", (const unsigned char[]){
#embed "page/dom.js" suffix(,)
    0}},
  {"format.js", (const unsigned char[]){
#embed "page/format.js" suffix(,)
    0}},
  {"charts.js", (const unsigned char[]){
#embed "page/charts.js" suffix(,)
    0}},
  {"store.js", (const unsigned char[]){
#embed "page/store.js" suffix(,)
    0}},
  {"kubernetes.js", (const unsigned char[]){
#embed "page/kubernetes.js" suffix(,)
    0}},
  {"actions.js", (const unsigned char[]){
#embed "page/actions.js" suffix(,)
    0}},
  {"icon.svg", (const unsigned char[]){
#embed "page/icon.svg" suffix(,)
    0}},
};

const char *tern_dashboard_file(const char *name) {
  for (size_t index = 0; index < sizeof files / sizeof files[0]; index++) {
    if (strcmp(files[index].name, name) == 0) return (const char *)files[index].text;
  }
  return NULL;
}
