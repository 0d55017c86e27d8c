internal import LMDB

/// Guards a store's state in memory. Readers share it, and one change at a time holds it alone.
///
/// A change that only reads for a while can let readers in. Other changes still wait for its end, and they do so
/// without holding up those readers.
///
/// `@unchecked Sendable`: only the thread that holds `changes` alone touches `admitsReaders`.
final class StoreLock: @unchecked Sendable {
  /// Held alone from the beginning of a change to its end. It is taken before `access`.
  let changes = ReaderWriterLock()
  let access = ReaderWriterLock()
  private(set) var admitsReaders = false

  // MARK: Readers

  func lockShared() { access.lockShared() }

  func unlock() { access.unlock() }

  /// Runs `body` while no change is under way.
  func betweenChanges<R, Failure>(_ body: () throws(Failure) -> R) throws(Failure) -> R {
    changes.lockShared()
    defer { changes.unlock() }
    return try body()
  }

  // MARK: Changes

  func lockForChange() {
    changes.lockAlone()
    access.lockAlone()
  }

  /// Until `excludeReaders`, the caller must not modify what the lock guards.
  func admitReaders() {
    if !exchange(&admitsReaders, with: true) { access.unlock() }
  }

  func excludeReaders() {
    if exchange(&admitsReaders, with: false) { access.lockAlone() }
  }

  func unlockAfterChange() {
    precondition(!admitsReaders, "a change ended while readers were admitted")
    access.unlock()
    changes.unlock()
  }
}
