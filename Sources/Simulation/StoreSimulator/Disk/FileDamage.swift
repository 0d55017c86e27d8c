internal import Bytes
internal import Host
internal import Raft
internal import WriteAheadLog

/// Damage to the files of a stopped member that its next start must always notice, unlike a random bit's.
enum FileDamage: CaseIterable {
  case corruptIdentity, missingIdentity, emptyMarker, missingKeyspace
  case missingLog, missingSegment, truncatedSegment, misnamedSegment

  /// What the member's error must say.
  var diagnosis: String {
    switch self {
    case .corruptIdentity: "identity is corrupt"
    case .missingIdentity: "identity is missing"
    case .emptyMarker: "corruption was detected earlier"
    case .missingKeyspace: "the entries in between are missing"
    case .missingLog: "the entire WAL is missing"
    case .missingSegment: "the WAL continues in segment"
    case .truncatedSegment: "shorter than the segment size"
    case .misnamedSegment: "the file contains segment"
    }
  }

  /// `DataCheck` judges only the data that is there. A refused start leaves an empty keyspace for a missing one.
  var failsDataCheck: Bool { self != .missingIdentity && self != .emptyMarker && self != .missingLog }

  /// Returns false, and changes nothing, if the log is too short for it.
  func inflict(on disk: MemberDisk, _ random: inout SplitMix64) throws -> Bool {
    var files = disk.log.contents
    let segments = files.keys.filter { $0.hasSuffix(".log") }.sorted()
    guard let first = segments.first, let last = segments.last, var identity = try disk.identity else {
      return false
    }
    if first == last, self == .missingSegment || self == .misnamedSegment { return false }
    switch self {
    case .corruptIdentity:
      identity[random.below(identity.count)] ^= 1 << UInt8(random.below(8))
      try DurableFile.write(identity, to: disk.directory + "/identity")
    case .missingIdentity: Files.remove(disk.directory + "/identity")
    case .emptyMarker: try DurableFile.write([], to: disk.directory + "/damage")
    case .missingKeyspace:
      // A log that was never compacted rebuilds the keyspace.
      let log = try disk.withLogFiles { try WriteAheadLog.inspect(directory: disk.directory + "/log") }
      guard let log, log.cut.index > 0 else { return false }
      Files.remove(disk.directory + "/keyspace")
    case .missingLog: files = [:]
    case .missingSegment: files[last] = nil
    case .truncatedSegment: files[last] = files[last].map { Array($0.prefix(8192)) }
    case .misnamedSegment: files[last] = files[first]
    }
    try disk.log.replaceContents(with: files)
    return true
  }
}
