# shellcheck shell=bash
# Helpers shared by scripts/release/install and scripts/release/package.

fail() { # LINE...
  local line
  for line; do printf '%s: %s\n' "${0##*/}" "$line" >&2; done
  exit 1
}

# Installs the Debian packages whose commands are missing when run as root, and otherwise names them.
require_tools() { # COMMAND:PACKAGE...
  local tool log missing=()
  for tool; do
    command -v "${tool%:*}" >/dev/null || missing+=("${tool#*:}")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$(id -u)" -ne 0 ] || ! command -v apt-get >/dev/null; then
    fail "required packages are missing. On Debian or Ubuntu, run:" \
      "    sudo apt-get install -y ${missing[*]}"
  fi
  echo "${0##*/}: installing ${missing[*]}"
  log=$({ apt-get update &&
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "${missing[@]}"; } 2>&1) ||
    fail "$log" "cannot install ${missing[*]}; see the output of apt-get above."
}

# Prints the path of each shared library that a program loads, directly or indirectly.
loaded_libraries() { # PROGRAM
  ldd "$1" | sed -n 's|^.* => \(/.*\) (0x[0-9a-f]*)$|\1|p'
}
