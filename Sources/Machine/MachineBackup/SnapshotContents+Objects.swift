internal import Host
internal import MachineState
internal import Snapshots

extension SnapshotContents {
  /// Decrypts and decodes every API object.
  func census(_ codec: SnapshotCodec) throws -> ObjectCensus {
    var census = ObjectCensus()
    try visit(prefix: codec.prefix + "/") { census.add(key: $0, value: $1, codec: codec) }
    return census
  }

  func pairs(under prefixes: [String]) throws -> [(key: String, value: [UInt8])] {
    var pairs: [(key: String, value: [UInt8])] = []
    for prefix in prefixes {
      try visit(prefix: prefix) { pairs.append((String(decoding: $0, as: UTF8.self), $1)) }
    }
    return pairs
  }
}

extension SnapshotCodec {
  /// An encryption configuration that the owner keeps elsewhere is in no backup, so it is read from this machine.
  init(_ manifest: BackupManifest) throws {
    var encryption = manifest.keys.encryption
    if let path = manifest.ownersEncryptionFile {
      do { encryption = try SmallFile.read(path) } catch {
        throw CommandFailure(
          "\(error). A backup lacks the keys of your own --encryption-provider-config, so copy that file to the "
            + "same path on this machine.", status: .unreadable)
      }
    }
    try self.init(encryption: encryption, prefix: manifest.storePrefix)
  }
}
