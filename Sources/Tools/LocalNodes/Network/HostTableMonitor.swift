import Glibc
import Host
import Netlink

/// Keeps a cluster's tables in force while a firewall reloads, which begins with `nft flush ruleset`. Each running
/// node has one, because `tern up --detach` leaves no other process behind.
///
/// Loading a table again takes some milliseconds, in which a user could write to the store. So the monitor also
/// keeps a copy of the store's table with the flag `owner`. The kernel lets nobody else change or flush such a
/// table, and removes it when its process exits (Linux 5.13, nft 0.9.9).
final class HostTableMonitor {
  /// `NFNLGRP_NFTABLES` as a mask.
  private static let nftablesGroup: UInt32 = 1 << 6

  /// Readable after any change of the ruleset.
  let changes: Int32
  private let tables: [HostTable]
  private let store: HostTable
  private var owner: (process: Int32, input: Pipe)?
  private var copiedChains = ""

  init(_ host: NodeHost) throws(CommandFailure) {
    do {
      changes = try NetlinkSocket.open(.netfilter, groups: Self.nftablesGroup).0
    } catch {
      throw CommandFailure("cannot watch nftables: \(error)")
    }
    store = host.storeTable
    tables = [store, host.bridge.table]
    repairTables()
    try updateCopy()
  }

  deinit {
    close(changes)
    guard let owner else { return }
    owner.input.closeWriteEnd()
    waitpid(owner.process, nil, 0)
  }

  func repair() {
    repairTables()
    do {
      try updateCopy()
    } catch {
      StandardError.print("warning: cannot copy the table \(store.name): \(error)")
    }
  }

  /// A later `tern up` can admit another user or name other ports. A packet must pass every table, so a copy that
  /// stayed as it was would lock that user out.
  private func updateCopy() throws(CommandFailure) {
    let chains = store.chains
    guard chains != copiedChains else { return }
    if owner == nil {
      let input = try Pipe()
      // It exits at the end of its input, and would then write its history into the home directory.
      let process = try Executable("nft").start(
        ["--interactive"], files: [input.readEnd, STDERR_FILENO, STDERR_FILENO],
        environment: ["HOME=/dev/null"])
      owner = (process, input)
    }
    guard let owner else { return }
    // One line is one transaction, so there is no moment without the copy.
    let table = "table \(store.name)-\(owner.process)"
    let deletion = "\(table) { flags owner; }; delete \(table)"
    let command = deletion + (chains.isEmpty ? "\n" : "; \(table) { flags owner; \(chains) }\n")
    _ = write(owner.input.writeEnd, command, command.utf8.count)
    copiedChains = chains
  }

  private func repairTables() {
    var byte: UInt8 = 0
    while recv(changes, &byte, 1, Int32(MSG_DONTWAIT)) >= 0 || errno == ENOBUFS {}
    for table in tables {
      do {
        if try table.repair() {
          StandardError.print("loaded the table \(table.name) again, which another program has changed")
        }
      } catch {
        StandardError.print("warning: cannot restore the table \(table.name): \(error)")
      }
    }
  }
}
