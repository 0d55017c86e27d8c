"""The procedures in docs/operate, as scripts for the hosts of namespace_hosts.py."""

import re

from cluster import ROOT


def scripts(page: str, title: str) -> list[str]:
    """The commands of each block in a section, without their output."""
    section = (ROOT / "docs/operate" / page).read_text().split(f"\n## {title}\n")[1].split("\n#")[0]
    blocks = re.findall(r"```console\n(.*?)```", section, re.DOTALL)
    commands = [re.findall(r"^ *\$ ((?:.*\\\n)*.*)", block, re.MULTILINE) for block in blocks]
    # Unlike the real sudo, that of the hosts leaves the working directory.
    return ["\n".join(['sudo() { "$@"; }', *lines]) for lines in commands]
