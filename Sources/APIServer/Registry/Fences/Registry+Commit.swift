internal import KubeAccess
internal import KubeObject
internal import KubeStorage
internal import PlantedBugs

extension Registry {
  /// Every write of a verb reaches the store here, so that none can pass its request's fence.
  /// - bytes: nil deletes the object.
  /// - revision: the one that the object must have, or 0 for a creation.
  nonisolated(nonsending) func transact(
    _ bytes: [UInt8]?, at key: String, over revision: Int64, fence: WriteFence?
  ) async throws(APIStatus) -> WriteOutcome {
    // A client that has got its 504 may have written something else since.
    try RequestWork.checkNotEnded()
    if let fence, !PlantedFencingBug.ignoresFence.isPlanted {
      let write = StoreWrite(
        key: Array(key.utf8), value: bytes, modRevision: revision, ttl: bytes == nil ? nil : ttl)
      return try await fence.commit(write, to: storage)
    }
    guard let bytes else { return try await storage.delete(key, at: revision) }
    if revision == 0 { return try await storage.create(key, bytes, ttl: ttl) }
    return try await storage.update(key, bytes, at: revision, ttl: ttl)
  }
}
