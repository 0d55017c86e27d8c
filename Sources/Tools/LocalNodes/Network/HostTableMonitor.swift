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
  private var owner: (process: Int32, input: Pipe)?

  init(_ host: NodeHost) throws(CommandFailure) {
    do {
      changes = try NetlinkSocket.open(.netfilter, groups: Self.nftablesGroup).0
    } catch {
      throw CommandFailure("cannot watch nftables: \(error)")
    }
    tables = [host.storeTable, host.bridge.table]
    repair()
    let chains = host.storeTable.chains
    guard !chains.isEmpty else { return }
    let input = try Pipe()
    // It exits at the end of its input, and would then write its history into the home directory.
    let process = try Executable("nft").start(
      ["--interactive"], files: [input.readEnd, STDERR_FILENO, STDERR_FILENO], environment: ["HOME=/dev/null"]
    )
    let command = "table \(host.storeTable.name)-\(process) { flags owner; \(chains) }\n"
    _ = write(input.writeEnd, command, command.utf8.count)
    owner = (process, input)
  }

  deinit {
    close(changes)
    guard let owner else { return }
    owner.input.closeWriteEnd()
    waitpid(owner.process, nil, 0)
  }

  func repair() {
    var byte: UInt8 = 0
    while recv(changes, &byte, 1, Int32(MSG_DONTWAIT)) >= 0 || errno == ENOBUFS {}
    for table in tables {
      do {
        if try table.repair() {
          StandardError.print("loaded the table \(table.name) again, which was flushed")
        }
      } catch {
        StandardError.print("warning: cannot restore the table \(table.name): \(error)")
      }
    }
  }
}
