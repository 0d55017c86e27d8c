package import Host

extension UpstreamServer {
  /// A missing file has no servers: a machine without it still needs the cluster's names.
  package static func all(inFile path: String) throws(FileError) -> [UpstreamServer] {
    let bytes = try SmallFile.readIfPresent(path, limit: 1 << 20) ?? []
    return all(inResolvConf: String(decoding: bytes, as: UTF8.self))
  }
}
