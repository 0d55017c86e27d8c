internal import Primitives

/// One version in memory. It holds no references, so copying and freeing it touch no reference counts.
struct DeltaVersion {
  var revision: Revision
  var createRevision: Int64
  var version: Int64
  var lease: LeaseID
  var isDeletion: Bool
  /// The key's number in the generation's `KeyTree`.
  var key: Int32
  var value: ByteArena.Location
  /// The value's CRC32C, taken while its bytes are in the processor's cache.
  var valueChecksum: UInt32
  /// The version of the same key before this one in the same log, none: -1.
  var previous: Int32 = -1
  /// The version of the same key whose depth is this one's without its lowest set bit, as in a Fenwick tree, or
  /// -1 at depth 0. A chain of n versions is searched in log² n steps, and most appends read only `previous`.
  var jump: Int32 = -1
  /// How many versions of the key stand before this one in the log.
  var depth: Int32 = 0

  func info(key: [UInt8]) -> VersionInfo {
    VersionInfo(
      key: key, revision: revision, createRevision: createRevision, version: version, lease: lease,
      valueLength: Int(value.count), isDeletion: isDeletion)
  }
}

/// Versions in the order of their revisions, in pieces, so that growing never moves what is there.
struct VersionLog: ~Copyable {
  private static let shift = 10
  private static let pieceLength = 1 << shift

  private var pieces = UniqueBuffer<UniqueBuffer<DeltaVersion>>()
  private(set) var count = 0

  subscript(index: Int) -> DeltaVersion {
    pieces[index >> VersionLog.shift][index & (VersionLog.pieceLength - 1)]
  }

  func revision(_ index: Int) -> Revision {
    pieces[index >> VersionLog.shift][index & (VersionLog.pieceLength - 1)].revision
  }

  var isEmpty: Bool { count == 0 }

  /// What the next version's index will be.
  var nextIndex: Int32 { Int32(truncatingIfNeeded: count) }

  /// Appends `version`, whose key's newest version in this log is `previous` (-1: none).
  mutating func append(_ version: consuming DeltaVersion, previous: Int32) {
    version.previous = previous
    if previous >= 0 {
      version.depth = self[Int(previous)].depth + 1
      var jump = previous
      for _ in 0..<version.depth.trailingZeroBitCount { jump = self[Int(jump)].jump }
      version.jump = jump
    }
    if count & (VersionLog.pieceLength - 1) == 0 {
      pieces.append(UniqueBuffer(capacity: VersionLog.pieceLength))
    }
    pieces[pieces.count - 1].append(version)
    count += 1
  }

  /// Going back from `head`, the newest version of its key at or before `bound`; -1: none.
  func newest(from head: Int32, atOrBefore bound: Revision) -> Int32 {
    var at = head
    while at >= 0, revision(Int(at)) > bound {
      let jump = self[Int(at)].jump
      at = jump >= 0 && revision(Int(jump)) > bound ? jump : self[Int(at)].previous
    }
    return at
  }

  /// The index of the first version at or after `bound`; `count` when there is none.
  func first(atOrAfter bound: Revision) -> Int {
    (0..<count).partitioningIndex { revision($0) >= bound }
  }

  func find(_ revision: Revision) -> Int? {
    let index = first(atOrAfter: revision)
    return index < count && self.revision(index) == revision ? index : nil
  }
}
