internal import Bytes
package import MemberTable
package import Raft

/// A cluster's member table as of a log index. Members that lack it in their keyspace get it from their peers.
package struct TableCopy: Hashable, Sendable {
  package var clusterID: UInt64
  package var index: LogIndex
  package var table: MemberTable

  package init(clusterID: UInt64, index: LogIndex = 0, table: MemberTable = MemberTable()) {
    self.clusterID = clusterID
    self.index = index
    self.table = table
  }

  /// Whether a restore has listed these members. No log holds such a table.
  var isFromRestore: Bool { index == 0 && !table.isEmpty }

  init(from reader: inout ByteReader) throws(ByteReaderError) {
    self.init(clusterID: try reader.fixed(), index: try reader.fixed(), table: try MemberTable(from: &reader))
  }

  func encode(into writer: inout ByteWriter) {
    writer.fixed(clusterID)
    writer.fixed(index)
    table.write(to: &writer)
  }
}
