internal import Bytes
internal import Host
internal import MemberTable

/// Each member keeps its newest copy in the file `members`, so that it finds its peers when its keyspace is
/// corrupt. The file exists only at level `.v2`, or after a restore for etcd's flags, which lists the members there.
extension TableCopy {
  static let fileName = "members"

  /// Returns nil if the file is missing or unreadable.
  static func read(in directory: String) -> TableCopy? {
    guard let bytes = try? ChecksummedFile.read("\(directory)/\(fileName)") else { return nil }
    var reader = ByteReader(bytes)
    return try? TableCopy(from: &reader)
  }

  func save(in directory: String) throws {
    let path = "\(directory)/\(Self.fileName)"
    guard !table.isEmpty else { return try DurableFile.remove(path) }
    var writer = ByteWriter()
    encode(into: &writer)
    try ChecksummedFile.replace(path, with: writer.bytes)
  }
}
