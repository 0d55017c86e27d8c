package import LMDB

/// Why the store could not do what it was asked; the member must stop serving on all but `snapshot`,
/// `defragmentation` and `noSpace`.
package enum StoreError: Error, CustomStringConvertible {
  /// LMDB or the file system refused. After a failed commit the store is poisoned: nothing is tried again.
  case storage(LMDBError)
  /// Bytes on the disk fail their checksum or do not decode.
  case corrupt(String)
  /// Written by a newer Tern, or no store of Tern's at all.
  case format(String)
  /// A snapshot that cannot be installed, copied or streamed; the store itself is whole.
  case snapshot(String)
  /// A defragmentation was abandoned; the store itself is unchanged.
  case defragmentation(String)
  /// There was no room to write it. Nothing is lost: the same may be asked again when there is.
  case noSpace(String)
  /// An earlier write or sync failed; its text.
  case poisoned(String)

  package var description: String {
    switch self {
    case .storage(let error): "keyspace storage error: \(error)"
    case .corrupt(let text): "the keyspace on disk is corrupt: \(text)"
    case .format(let text): "this version of Tern cannot read the keyspace on disk: \(text)"
    case .snapshot(let text): "snapshot failed: \(text)"
    case .defragmentation(let text): "defragmentation failed, and nothing was changed: \(text)"
    case .noSpace(let text): text
    case .poisoned(let text): "the keyspace stopped after an earlier failure: \(text)"
    }
  }
}

package struct StoreOptions: Sendable {
  /// Bytes (keys, values and what holds them) that versions newer than the checkpoint may take in memory,
  /// both generations together.
  package var deltaLimit: Int
  /// Bytes of address space to start with; it doubles when it fills.
  package var initialMapSize: Int
  /// Whether the kernel reads ahead in the file; nil: only while the file is smaller than half of memory.
  package var readAhead: Bool?
  /// With less room than that left on its file system, a write that fails may have been cut short for it: as much
  /// as others that write there may have given back meanwhile.
  package var fullBelow: Int
  /// About how many bytes of a transaction are written to the disk at a time.
  package var pieceBytes: Int
  /// Lets reads go on while the file system is frozen. LMDB then does not coordinate with other processes.
  package var locksInMemory = false
  package var steps = StepSizes()

  package init(
    deltaLimit: Int = 32 << 20, initialMapSize: Int = 16 << 30, readAhead: Bool? = nil,
    fullBelow: Int = 128 << 20, pieceBytes: Int = 512 << 10
  ) {
    self.deltaLimit = deltaLimit
    self.initialMapSize = initialMapSize
    self.readAhead = readAhead
    self.fullBelow = fullBelow
    self.pieceBytes = pieceBytes
  }
}
