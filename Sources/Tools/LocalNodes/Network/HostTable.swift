import Glibc
import Host

/// An nftables table that a cluster has on this machine.
///
/// Invariant: while the table is wanted, `file` has its chains, so that any process can load them again.
struct HostTable {
  /// The family and the name, such as `ip tern-1a2b3c`.
  let name: String
  let file: String
  /// Words of its rules, which are missing from its listing after a flush.
  let markers: [String]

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

  /// Loads the table again if it was deleted or flushed, and returns whether it did.
  func repair() throws(CommandFailure) -> Bool {
    let chains = chains
    guard !chains.isEmpty else { return false }
    let words = (try? Executable("nft").run(["list table \(name)"]))?.split(whereSeparator: \.isWhitespace)
    guard !markers.allSatisfy({ words?.contains($0[...]) == true }) else { return false }
    try load(chains)
    return true
  }

  private func load(_ chains: String?) throws(CommandFailure) {
    // Adding the table first makes its deletion succeed where there was none.
    let deletion = "add table \(name)\ndelete table \(name)\n"
    try Executable("nft").run([deletion + (chains.map { "table \(name) {\n\($0)\n}" } ?? "")])
  }
}
