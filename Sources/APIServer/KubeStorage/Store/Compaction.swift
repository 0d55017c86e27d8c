internal import EtcdAPI
internal import EtcdClient
internal import NIOCore

/// Lets go of the store's history, which grows with each write and which nobody else cuts: an etcd keeps it
/// until a client says otherwise. One of all replicas does it each time, agreed upon as kube-apiservers do
/// it, by a key that they all write.
extension EtcdStore {
  private static let marker = Array("compact_rev_key".utf8)

  /// Keeps what happened in the last `interval`, up to twice as much. Runs until its task is cancelled.
  package func compact(every interval: Duration = .seconds(300)) async {
    var marked: StoredObject?
    /// The store's revision an interval ago; 0 where it isn't known.
    var revision: Int64 = 0
    while !Task.isCancelled {
      do throws(StoreFailure) {
        (marked, revision) = try await compact(to: revision, marked)
      } catch {
        // The next time will do.
        revision = 0
      }
      do { try await Task.sleep(for: interval) } catch { return }
    }
  }

  /// Writes the marker, if no other replica did so since it was `marked`; who succeeds compacts.
  private func compact(
    to revision: Int64, _ marked: StoredObject?
  ) async throws(StoreFailure) -> (marked: StoredObject?, revision: Int64) {
    guard revision > 0 else {
      let (found, now) = try await get(Self.marker)
      return (found, now)
    }
    let value = Array(String(revision).utf8)
    let outcome =
      if let marked {
        try await update(Self.marker, value: value, at: marked.modRevision, ttl: nil)
      } else {
        try await create(Self.marker, value: value, ttl: nil)
      }
    switch outcome {
    case .done(let now):
      var request = Etcdserverpb_CompactionRequest()
      request.revision = revision
      // Compacted further already, by an operator or the store itself: just as well.
      _ = await lane.call(RPC.KV.compact, ProtobufBytes.encode(request), kind: .write)
      return (StoredObject(key: Self.marker, value: value, modRevision: now, createRevision: now), now)
    case .conflict(let current):
      return (current, try await currentRevision())
    }
  }
}
