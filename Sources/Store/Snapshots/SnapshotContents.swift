internal import Bytes
import Keyspace
import SnapshotFile

/// The keys and values of a snapshot of Tern or etcd, without a member.
package struct SnapshotContents {
  private static let keysPerRead = 64

  package let status: SnapshotStatus
  private let keyspace: Keyspace

  /// Verifies the file, and restores its keyspace into a directory that has none. The caller removes that afterwards.
  package init(path: String, directory: String) throws {
    status = try SnapshotStatus.verify(path)
    let reader = try SnapshotReader(path: path)
    let etcd = try EtcdSource(reader)
    if etcd == nil {
      let file = try PartialFile(path: directory + "/data.mdb")
      defer { file.close() }
      _ = try reader.read { try file.append($0) }
      try file.commit()
    }
    let store = try VersionStore.open(directory: directory)
    try etcd?.read(label: "converting") { try $0.convert(into: store) }
    keyspace = Keyspace(store: store)
  }

  /// In the order of the keys. Only a few values are in memory at a time.
  package func visit(prefix: String, _ body: (_ key: [UInt8], _ value: [UInt8]) throws -> Void) throws {
    // UTF-8 has no byte 0xFF.
    var query = RangeQuery(
      range: KeyRange(start: Array(prefix.utf8), end: .before(Array(prefix.utf8) + [0xFF])))
    query.keysOnly = true
    let keys = try keyspace.range(query).result.keyValues.map(\.key)
    for first in stride(from: 0, to: keys.count, by: Self.keysPerRead) {
      let last = keys[min(first + Self.keysPerRead, keys.count) - 1]
      let page = RangeQuery(range: KeyRange(start: keys[first], end: .before(last + [0])))
      for pair in try keyspace.range(page).result.keyValues { try body(pair.key, pair.value.array) }
    }
  }

  package func value(of key: String) throws -> [UInt8]? {
    try keyspace.range(RangeQuery(range: KeyRange(start: Array(key.utf8), end: .single))).result.keyValues
      .first?.value.array
  }
}
