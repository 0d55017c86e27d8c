package import Console
import Host
import Primitives
import StoreConfiguration

/// What the user is told when the cluster is ready.
package struct Welcome {
  /// What has become ready.
  package var events: [String]
  /// What to do next, the most important first. The live view keeps them on the screen.
  package var hints: [Hint]

  package init(events: [String] = [], hints: [Hint] = []) {
    self.events = events
    self.hints = hints
  }

  /// Unless a layer on top has hints, they lead to the failover test and the benchmark.
  init(masters configuration: ClusterConfiguration, clusterArguments: [String], layer: Welcome) {
    let urls = configuration.members.compactMap(\.clientURLs.first)
    // Without their schemes, three endpoints on loopback fit a line.
    let endpoints = urls.map { $0.usesTLS ? "\($0)" : "\($0.address)" }.joined(separator: ",")
    let tls = configuration.tlsArguments(ca: "--cacert", certificate: "--cert", key: "--key")
    let etcdctl = ShellCommand(["etcdctl", "--endpoints=\(endpoints)"] + tls + ["put", "hello", "world"])
    let own = [["failover"], ["bench", "put", "--sweep"]].map {
      Hint.command(ShellCommand([ProgramName.asInvoked] + $0 + clusterArguments))
    }
    self.init(events: layer.events, hints: (layer.hints.isEmpty ? own : layer.hints) + [.command(etcdctl)])
  }
}

package enum Hint: Hashable {
  case command(ShellCommand, label: String = "try:")
  case note(String)

  /// Without a width it is one line, for a program to read.
  func lines(width: Int?, indent: String = "") -> [String] {
    switch (self, width) {
    case (.note(let text), nil): [text]
    case (.note(let text), let width?): WordWrap.lines(text, width: width, indent: indent)
    case (.command(let command, let label), nil): ["\(label) \(command)"]
    case (.command(let command, let label), let width?):
      command.lines(width: width, indent: indent, label: label + " ")
    }
  }
}
