import EtcdClient
import Host

/// A cluster into whose local processes faults are injected.
protocol TargetCluster {
  /// As the reader knows it.
  var title: String { get }
  /// The members' names and where they serve.
  var members: [(name: String, endpoint: Endpoint)] { get }
  /// The names of those that run on other hosts.
  var remoteMembers: [String] { get }
  /// The access to all members.
  var store: StoreAccess { get }
  /// Its members put up with pings each tenth of a second. (An etcd closes the connection.)
  var allowsFrequentPings: Bool { get }
  /// The member's living process.
  func process(of member: String) -> Int32?
  /// Where the member logs; its own name of it, also while nothing is there.
  func logFile(of member: String) -> String
  /// Starts a member whose process has ended.
  mutating func restart(_ member: String) throws
}

extension TargetCluster {
  /// Throws unless these sorted names, which the store has listed, are those of `members`.
  func checkMembers(are listed: [String]) throws(CommandFailure) {
    let expected = members.map(\.name).sorted()
    guard listed != expected else { return }
    guard !listed.contains("") else {
      throw CommandFailure("a member has been added, and has not started yet. Start it, or remove it.")
    }
    throw CommandFailure(
      "the store at the configured addresses has the members \(listed.joined(separator: ", ").escapingControlCharacters), "
        + "but the configuration has \(expected.joined(separator: ", ")). Check --config, or update the file."
    )
  }
}
