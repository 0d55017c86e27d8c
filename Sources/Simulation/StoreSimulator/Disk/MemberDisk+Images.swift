internal import Host
internal import Member
internal import StoreConfiguration
internal import WriteAheadLog

/// Copies and restores the data of a member that is down.
extension MemberDisk {
  struct Image {
    var segments: [String: [UInt8]] = [:]
    var files: [String: [UInt8]] = [:]
  }

  var identity: [UInt8]? {
    get throws { try DurableFile.contents(of: directory + "/identity") }
  }

  var keyspaceFile: String { directory + "/keyspace/data.mdb" }

  /// Runs `body` while the log is in the directory, where offline tools look for it.
  func withLogFiles<T>(_ body: () throws -> T) throws -> T {
    Files.make(directory + "/log")
    defer { Files.remove(directory + "/log") }
    for (name, bytes) in log.contents { try DurableFile.write(bytes, to: "\(directory)/log/\(name)") }
    return try body()
  }

  func image() throws -> Image {
    var image = Image(segments: log.contents)
    for name in ["identity", "members", "keyspace/data.mdb"] {
      image.files[name] = try DurableFile.contents(of: "\(directory)/\(name)")
    }
    return image
  }

  func replace(with image: Image) throws {
    Files.remove(directory)
    try DurableFile.createDirectory(directory + "/keyspace")
    for (name, bytes) in image.files { try DurableFile.write(bytes, to: "\(directory)/\(name)") }
    try log.replaceContents(with: image.segments)
  }

  /// Does what `tern snapshot restore` does, and moves the log that this writes to the simulated disk.
  func restore(
    _ snapshot: String, as member: MemberConfiguration, of cluster: RestoredData.Cluster, incarnation: UInt64
  ) throws {
    Files.make(directory)
    let data = RestoredData(directory: directory)
    try DurableFile.copy(snapshot, to: data.begin())
    try data.initialize(member, of: cluster, incarnation: incarnation)
    try data.commit()
    _ = try DataCheck.run(directory: directory)
    var segments: [String: [UInt8]] = [:]
    for name in try Directories.names(in: directory + "/log") {
      segments[name] = try DurableFile.contents(of: "\(directory)/log/\(name)")
    }
    Files.remove(directory + "/log")
    try log.replaceContents(with: segments)
  }
}
