internal import LMDB

extension VersionStore {
  /// Replaces LMDB's environment by a new one on the same file, and returns whether it did. Only closing makes
  /// LMDB free the page buffers of its largest transaction. It also unmaps the pages that were read, which stay in
  /// the page cache. Reads and writes wait only while a reference is swapped.
  ///
  /// Nothing depends on it, so it gives up at any obstacle and leaves the store as it was.
  @discardableResult
  package func reopenFile() -> Bool {
    var replaced: Environment?
    // Unmapping can take long, so no lock is held for it.
    defer { withExtendedLifetime(replaced) {} }
    maintenance.lockAlone()
    defer { maintenance.unlock() }
    // The file is mapped twice for a moment. A full disk would have no room for the new lock file, here or at
    // the next start.
    guard poison == nil, AddressSpace.remaining() == nil,
      StoreFiles.size(of: StoreFiles.data(directory)) != nil,
      !StoreFiles.isFull(directory, below: options.fullBelow)
    else { return false }
    // A second environment of this process on the same lock file would reset the first one's table of readers.
    guard StoreFiles.replaceLock(in: directory),
      let (opened, found) = try? Self.openFile(directory: directory, options: options), found == meta
    else { return false }
    lock.lockForChange()
    defer { lock.unlockAfterChange() }
    dropSessions()
    // The new environment would reuse pages that a reader of the old one, such as a snapshot, still needs.
    guard isKnownUniquelyReferenced(&core.environment) else { return false }
    replaced = core.environment
    core.environment = opened.environment
    core.databases = opened.databases
    return true
  }
}
