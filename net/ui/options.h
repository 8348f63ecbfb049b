// Consul's `ui_config` (docs/reference/configuration.md#web-ui). Plain data.
#ifndef KONSUL_NET_UI_OPTIONS_H_
#define KONSUL_NET_UI_OPTIONS_H_

#include <string>

namespace konsul::ui {

struct Options {
  bool enabled = false;
  std::string dir;                    // empty: the embedded UI
  std::string content_path = "/ui/";  // begins and ends with a slash
};

}  // namespace konsul::ui

#endif  // KONSUL_NET_UI_OPTIONS_H_
