internal import Host
internal import MachineState
internal import Programs

/// Makes new connections to this master's API server wait, by dropping their SYNs, which TCP repeats.
///
/// The API server of a separate unit closes its port before the nodes' proxies know, so pods would be refused.
enum ConnectionHold {
  private static let table = "inet tern-adopt"

  /// The port leaves the set by itself, in case this process is killed.
  private static let rules = """
    add table \(table)
    delete table \(table)
    table \(table) {
      set held { type inet_service; flags timeout; elements = { \(MachineLayout.apiServerPort) timeout 60s }; }
      chain input {
        type filter hook input priority filter;
        iifname != "lo" tcp dport @held tcp flags & (syn | ack) == syn drop
      }
    }

    """

  static func begin() async {
    do { try await Program("nft").run(["-f", "-"], input: Array(rules.utf8)) } catch {
      StandardError.print(
        "warning: new connections to this API server may be refused while it restarts: \(error)")
    }
  }

  static func end() async { _ = try? await Program("nft").run(["delete", "table", table]) }
}
