internal import Bytes
package import MemberTable
package import Raft

/// A cluster's member table as of a log index. Members that lack it in their keyspace get it from their peers.
///
/// Each member also keeps the newest one in the file `members`, so that it finds its peers when its keyspace is
/// corrupt. The file is only a cache, and exists only at level `.v2`.
package struct TableCopy: Hashable, Sendable {
  static let fileName = "members"

  package var clusterID: UInt64
  package var index: LogIndex
  package var table: MemberTable

  package init(clusterID: UInt64, index: LogIndex = 0, table: MemberTable = MemberTable()) {
    self.clusterID = clusterID
    self.index = index
    self.table = table
  }

  init(from reader: inout ByteReader) throws(ByteReaderError) {
    self.init(clusterID: try reader.fixed(), index: try reader.fixed(), table: try MemberTable(from: &reader))
  }

  func encode(into writer: inout ByteWriter) {
    writer.fixed(clusterID)
    writer.fixed(index)
    table.write(to: &writer)
  }

  /// Returns nil if the file is missing or unreadable.
  static func read(in directory: String) -> TableCopy? {
    guard let bytes = try? SmallFile.read("\(directory)/\(fileName)") else { return nil }
    var reader = ByteReader(bytes)
    return try? TableCopy(from: &reader)
  }

  func save(in directory: String) throws {
    let path = "\(directory)/\(Self.fileName)"
    guard !table.isEmpty else { return try SmallFile.remove(path) }
    var writer = ByteWriter()
    encode(into: &writer)
    try SmallFile.replace(path, with: writer.bytes)
  }
}
