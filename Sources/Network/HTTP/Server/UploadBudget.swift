internal import Synchronization

/// Bounds the memory of request bodies that are still arriving, and shares it among their owners.
///
/// Nothing waits for it. Above the limit, the owner who holds the most loses the upload that has been silent for
/// the longest time. Small bodies are not charged, so they are never dropped.
///
/// Invariant, under the lock: `bytes <= limit`, and each sum equals its parts.
package final class UploadBudget: Sendable {
  /// The error of a body that was dropped. Its request may be repeated.
  package struct Exceeded: Error {}

  private struct Upload {
    let bytes: Int
    /// Orders the uploads by their latest progress.
    let order: UInt64
    let drop: @Sendable () -> Void
  }

  private struct Share {
    var uploads: [ObjectIdentifier: Upload] = [:]
    var bytes = 0
  }

  private struct Ledger {
    var shares: [Substring: Share] = [:]
    var bytes = 0
    var nextOrder: UInt64 = 0

    mutating func set(_ upload: Upload?, _ id: ObjectIdentifier, of owner: Substring) {
      var share = shares.removeValue(forKey: owner) ?? Share()
      let added = (upload?.bytes ?? 0) - (share.uploads[id]?.bytes ?? 0)
      share.uploads[id] = upload
      share.bytes += added
      bytes += added
      if !share.uploads.isEmpty { shares[owner] = share }
    }

    var nextToDrop: (owner: Substring, id: ObjectIdentifier, upload: Upload)? {
      guard let largest = shares.max(by: { $0.value.bytes < $1.value.bytes }),
        let stalest = largest.value.uploads.min(by: { $0.value.order < $1.value.order })
      else { return nil }
      return (largest.key, stalest.key, stalest.value)
    }
  }

  private let limit: Int
  private let ledger = Mutex(Ledger())

  package init(bytes: Int) {
    limit = bytes
  }

  /// Records what an upload holds now. This may call the `drop` of any upload, this one included.
  func charge(
    _ bytes: Int, for id: ObjectIdentifier, of owner: Substring, drop: @escaping @Sendable () -> Void
  ) {
    let dropped = ledger.withLock { ledger in
      ledger.nextOrder += 1
      ledger.set(Upload(bytes: bytes, order: ledger.nextOrder, drop: drop), id, of: owner)
      var dropped: [Upload] = []
      while ledger.bytes > limit, let next = ledger.nextToDrop {
        ledger.set(nil, next.id, of: next.owner)
        dropped.append(next.upload)
      }
      return dropped
    }
    for upload in dropped { upload.drop() }
  }

  func release(_ id: ObjectIdentifier, of owner: Substring) {
    ledger.withLock { $0.set(nil, id, of: owner) }
  }
}
