internal import KubeObject
internal import NFTables
internal import Netlink

extension KernelTable {
  /// The proxy's table.
  init(socket: NetlinkSocket) { self.init(TableSchema.table, socket: socket) }

  /// Empty if there is no table.
  func affinityEntries() -> [AffinityEntry] {
    // A dump can repeat an element while packets change the set.
    var entries: [SetElement: AffinityEntry] = [:]
    for schema in TableSchema.all {
      try? forEachElement(of: schema.affinity) { key, millisecondsLeft in
        guard let client = IPAddress(bytes: Array(key.dropLast(4))), client.family == schema.family,
          let tag: UInt32 = key.hostInteger(at: key.count - 4), let left = millisecondsLeft, left > 0
        else { return }
        let entry = AffinityEntry(client: client, tag: tag, millisecondsLeft: left)
        entries[entry.element] = entry
      }
    }
    return Array(entries.values)
  }
}
