package import KubeClient

/// The commands that join a machine, as text for a shell.
package struct JoinCommand: Sendable {
  /// Never empty.
  package let servers: [ServerAddress]
  package let pins: [String]

  package init(servers: [ServerAddress], pins: [String]) {
    self.servers = servers
    self.pins = pins
  }

  package func node(token: String) -> String { "sudo tern join " + arguments([token]) }

  /// As many masters as there are tokens can run the same command.
  package func master(tokens: [String]) -> String { "sudo tern join --master " + arguments(tokens) }

  /// The first token gets the keys of the store, and the second the certificate of the arbiter's Node.
  package func arbiter(tokens: [String]) -> String { "sudo tern join --arbiter " + arguments(tokens) }

  /// For a machine that runs the separate units.
  func nodeProcess(token: String) -> String { "tern node --join " + arguments([token]) }

  private func arguments(_ tokens: [String]) -> String {
    let list = servers.map(\.description).joined(separator: ",")
    // A shell would take the brackets of an IPv6 address for a pattern.
    let word = list.contains("[") ? "'\(list)'" : list
    return "\(word) --token \(tokens.joined(separator: ",")) --ca-hash \(pins.joined(separator: ","))"
  }
}
