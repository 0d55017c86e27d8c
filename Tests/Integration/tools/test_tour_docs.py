"""Runs the commands of the README's whole cluster and of docs/start/tour.md as they are written."""

import re

import pytest

from cluster import ROOT
from real_nodes import RealCluster

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.failover, pytest.mark.timeout(1800)]


class Clone(RealCluster):
    """A clone after `sudo make up`, with the default configuration."""

    def write_configuration(self):
        program = self.directory / ".build/release/tern"
        program.parent.mkdir(parents=True)
        program.symlink_to(self.binary)
        # The pages must set it themselves.
        del self.environment["KUBECONFIG"]

    def follow(self, sections):
        """Runs the sections in one shell, as a reader does, and returns what each has printed."""
        script = "".join(f"echo; echo '## {title}'\n{commands}" for title, commands in sections.items())
        output = self.output("bash", "-ec", f"exec 2>&1\n{script}", timeout=1500)
        print(output)
        return sections_of(output)


def sections_of(text):
    return dict(section.split("\n", 1) for section in text.split("\n## ")[1:])


def commands_of(page):
    sections = sections_of(page.read_text()).items()
    return {title: "".join(re.findall(r"```sh\n(.*?)```", text, re.DOTALL)) for title, text in sections}


def test_the_tour_goes_on_from_the_readmes_cluster():
    title = "Run a whole cluster"

    with Clone() as clone:
        readme = clone.follow({title: commands_of(ROOT / "README.md")[title]})
        tour = clone.follow(commands_of(ROOT / "docs/start/tour.md"))

    assert "successfully rolled out" in readme[title] and " 0 lost" in readme[title]
    assert "greeting\nhello\n" in tour["Use it"]
    assert len(re.findall(r"^hello-\w+-\w+", tour["Reach a Service"], re.MULTILINE)) >= 2
    assert "successfully rolled out" in tour["Roll out and back"]
    assert len(re.findall(r"^hello-.* node-[23] ", tour["Kill a node"], re.MULTILINE)) >= 3
    assert len(re.findall(r"^ +\d  (kill -9|SIG)", tour["Kill the leader"], re.MULTILINE)) == 9
    assert " 0 lost" in tour["Kill the leader"]
    assert "stopped" in tour["Simulate and measure"]
