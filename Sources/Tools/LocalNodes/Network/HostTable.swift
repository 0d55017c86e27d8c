import Glibc
import Host
import Netlink

/// An nftables table that a cluster has on this machine.
///
/// Invariant: while the table is wanted, `file` has its chains, so that any process can load them again.
struct HostTable {
  /// The cases have the names of nft, and the numbers of `NFPROTO_*`.
  enum Family: UInt8 {
    case inet = 1
    case ip = 2
  }

  let family: Family
  let identifier: String
  let file: String

  /// The family and the identifier, such as `ip tern-1a2b3c`.
  var name: String { "\(family) \(identifier)" }

  /// Empty if the table is not wanted.
  var chains: String { SystemFile.text(file) }

  /// Replaces the table in one transaction. Without `chains` it removes the table.
  func set(_ chains: String?) throws(CommandFailure) {
    do {
      if let chains { try SmallFile.replace(file, with: Array(chains.utf8)) } else { unlink(file) }
    } catch {
      throw CommandFailure("\(error)")
    }
    try load(chains)
  }

  /// Loads the table again if the kernel's has another number of rules, and returns whether it did. Only then does
  /// it start a process, because it is called at each change of the machine's ruleset.
  func repair() throws(CommandFailure) -> Bool {
    let chains = chains
    guard !chains.isEmpty, try rulesInKernel() != Self.ruleCount(of: chains) else { return false }
    try load(chains)
    return true
  }

  /// Each statement of `chains` is a rule, except for a chain's braces and its type.
  static func ruleCount(of chains: String) -> Int {
    chains.split { $0 == ";" || $0 == "\n" }.count { statement in
      let words = statement.split(separator: " ")
      // A chain's first statement can follow `chain NAME {` on the same line.
      guard let first = words.dropFirst(words.first == "chain" ? 3 : 0).first else { return false }
      return first != "type" && first != "}"
    }
  }

  private func rulesInKernel() throws(CommandFailure) -> Int {
    // `NFT_MSG_GETRULE`, with the attribute `NFTA_RULE_TABLE`.
    var request = NetlinkMessage(type: 10 << 8 | 7, header: [family.rawValue, 0, 0, 0])
    request.add(1, text: identifier)
    var count = 0
    do {
      try NetlinkSocket(.netfilter).dump(request) { _ in count += 1 }
    } catch {
      guard error.isNotFound else { throw CommandFailure("cannot list its rules: \(error)") }
    }
    return count
  }

  private func load(_ chains: String?) throws(CommandFailure) {
    // Adding the table first makes its deletion succeed where there was none.
    let deletion = "add table \(name)\ndelete table \(name)\n"
    try Executable("nft").run([deletion + (chains.map { "table \(name) {\n\($0)\n}" } ?? "")])
  }
}
