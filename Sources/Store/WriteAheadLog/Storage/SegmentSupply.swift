internal import Failpoints
internal import Synchronization

#if canImport(Glibc)
  internal import Glibc
#endif

/// How to go on with a spare that is partly zero-filled.
package enum SpareStep: Sendable {
  case fill
  /// Reserves the rest without writing it. It reads as zeros too, but a sync there also has to write metadata.
  case allocate
}

/// Files ready to become segments: their blocks allocated and normally written once, so that
/// overwriting them needs no metadata to reach the disk. Used by the writer and by whoever makes spares.
final class SegmentSupply: Sendable {
  private struct State {
    var sizing: SegmentSizing
    /// Oldest first, so that spares of an earlier size get used up.
    var ready: [Spare] = []
    var nextNumber: UInt64 = 1
  }

  struct Spare: Sendable {
    var name: String
    var file: any LogFile
    var bytes: Int
  }

  private let storage: any LogStorage
  private let wanted: Int
  private let state: Mutex<State>
  let removed = RemovedSegments()
  private static let pieceBytes = 1 << 20
  static let temporarySuffix = ".tmp"

  init(storage: any LogStorage, options: LogOptions) {
    self.storage = storage
    wanted = options.spareSegments
    state = Mutex(State(sizing: SegmentSizing(options)))
  }

  var readyCount: Int { state.withLock { $0.ready.count } }
  var readyBytes: Int { state.withLock { $0.ready.reduce(0) { $0 + $1.bytes } } }
  var needsSpare: Bool { readyCount < wanted }
  private var sizing: SegmentSizing { state.withLock { $0.sizing } }

  /// See `SegmentSizing.filled`.
  func filled(bytes: Int, batches: Int, logBytes: Int) {
    state.withLock { $0.sizing.filled(bytes: bytes, batches: batches, logBytes: logBytes) }
  }

  /// A ready file of at least `bytes`, or one made now. Smaller ones are removed, so that they get replaced.
  func take(atLeast bytes: Int) throws(LogError) -> Spare {
    while let ready = state.withLock({ $0.ready.isEmpty ? nil : $0.ready.removeFirst() }) {
      if ready.bytes >= bytes { return ready }
      try storage.remove(ready.name)
      // This needs no sync: if a crash brings back a truncated spare, `adopt` goes by its new size.
      removed.add(ready.file, bytes: ready.bytes)
    }
    let (size, least) = (max(bytes, sizing.next), max(bytes, sizing.smallest))
    // Writes wait for this.
    let step: SpareStep = size > sizing.smallest ? .allocate : .fill
    do throws(LogError) {
      return try make(size, .logWithoutSpare) { _ in step }
    } catch .outOfSpace where least < size {
      // A cut may have freed only the space of smaller segments.
      return try make(least, .logWithoutSpare) { _ in step }
    }
  }

  func prepare(next: (Int) -> SpareStep) throws(LogError) -> Bool {
    guard needsSpare else { return false }
    let spare = try make(sizing.next, .logBeforeSpare, next: next)
    state.withLock { $0.ready.append(spare) }
    return true
  }

  /// Takes in a spare that a former life of the log left; removes one of an unusable size.
  func adopt(_ name: String) throws(LogError) {
    let file = try storage.open(name)
    let bytes = try file.count
    guard let number = Self.number(name), sizing.admits(bytes), needsSpare else {
      return try storage.remove(name)
    }
    state.withLock {
      $0.nextNumber = max($0.nextNumber, number &+ 1)
      $0.ready.append(Spare(name: name, file: file, bytes: bytes))
    }
  }

  /// Renames segments that are no longer needed, oldest first, and makes that durable before any of them can
  /// be written to: else a crash could bring a segment's name back over another segment's bytes.
  ///
  /// It keeps up to twice the wanted number. `prepare` has usually made up the wanted number before a cut comes, so
  /// with no room above it every used segment would be deleted and every new one zero-filled.
  func recycle(_ segments: [Spare]) throws(LogError) {
    guard !segments.isEmpty else { return }
    var recycled: [Spare] = []
    var surplus: [Spare] = []
    var missing = 2 * wanted - readyCount
    for segment in segments {
      if missing > 0, sizing.recycles(segment.bytes), try segment.file.count == segment.bytes {
        let name = nextName()
        try storage.rename(segment.name, to: name)
        Failpoints.reach(.logSegmentRecycled)
        recycled.append(Spare(name: name, file: segment.file, bytes: segment.bytes))
        missing -= 1
      } else {
        try storage.remove(segment.name)
        surplus.append(segment)
      }
    }
    try storage.syncDirectory()
    Failpoints.reach(.logRecycled)
    state.withLock { $0.ready.append(contentsOf: recycled) }
    for segment in surplus { removed.add(segment.file, bytes: segment.bytes) }
  }

  static func isSpare(_ name: String) -> Bool { number(name) != nil }

  private static func number(_ name: String) -> UInt64? {
    guard name.hasPrefix("spare-") else { return nil }
    return UInt64(name.dropFirst(6), radix: 16)
  }

  private func nextName() -> String {
    let number = state.withLock { state in
      defer { state.nextNumber += 1 }
      return state.nextNumber
    }
    return "spare-" + String(number, radix: 16)
  }

  /// Synced piece by piece, so that the log's own syncs do not queue up behind a whole segment.
  /// - point: the caller's own, because a failure ends the writer and only delays who works ahead of it.
  private func make(
    _ segmentBytes: Int, _ point: Failpoint, next: (Int) -> SpareStep
  ) throws(LogError) -> Spare {
    let name = nextName()
    let temporary = name + Self.temporarySuffix
    do throws(LogError) {
      let file = try storage.create(temporary)
      try LogError.reach(point, "pwrite", temporary)
      let direct = storage.bypassingCache(file, named: temporary)
      var zeros = BatchBuffer()
      zeros.appendZeros(min(Self.pieceBytes, segmentBytes))
      var offset = 0
      while offset < segmentBytes {
        let length = min(zeros.count, segmentBytes - offset)
        try direct.write(zeros.bytes(0..<length), at: offset)
        offset += length
        try file.sync()
        if offset < segmentBytes, next(length) == .allocate, try file.allocate(upTo: segmentBytes) {
          try file.sync()
          break
        }
      }
      Failpoints.reach(.logSpareWritten)
      try storage.rename(temporary, to: name)
      Failpoints.reach(.logSpareRenamed)
      try storage.syncDirectory()
      return Spare(name: name, file: file, bytes: segmentBytes)
    } catch {
      // What is left of it only takes room; the first error is the one that matters.
      try? storage.remove(temporary)
      if case .io(_, _, let code) = error, code == ENOSPC || code == EDQUOT {
        guard removed.isEmpty else {
          removed.freeAll()
          return try make(segmentBytes, point, next: next)
        }
        throw .outOfSpace(path: storage.path, bytes: segmentBytes)
      }
      throw error
    }
  }
}
