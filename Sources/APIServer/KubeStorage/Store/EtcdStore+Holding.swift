internal import EtcdAPI
internal import EtcdClient
internal import NIOCore
internal import SwiftProtobuf

extension EtcdStore {
  /// Writes the key on a lease of its own, and renews that until the task is cancelled or the lease is lost.
  /// The store deletes the key `seconds` after the last renewal.
  package func hold(_ key: [UInt8], value: [UInt8], seconds: Int64) async throws(StoreFailure) {
    let lane = lane
    let revision = try await get(key).object?.modRevision ?? 0
    let lease: Etcdserverpb_LeaseGrantResponse
    do throws(CallFailure) {
      let request = ProtobufBytes.encode(Etcdserverpb_LeaseGrantRequest.with { $0.ttl = seconds })
      let granted = await lane.call(RPC.Lease.leaseGrant, request, kind: .read)
      lease = try ProtobufBytes.decode(Etcdserverpb_LeaseGrantResponse.self, granted.get())
      let write = StoreWrite(key: key, value: value, modRevision: revision)
      let response = try await transact(StoreRequests.write(write, lease: lease.id), .patient, lane)
      guard response.isDone else { return }
    } catch {
      throw StoreFailure(error)
    }
    let (loss, lost) = AsyncStream.makeStream(of: Never.self)
    lane.enterInTurn { [id = lease.id, timeToLive = lease.ttl] inside in
      let keeper = LeaseKeepAlive(inside.client, id: id, timeToLive: timeToLive) { lost.finish() }
      keeper.start()
      inside.keepers[id] = keeper
    }
    for await _ in loss {}
    lane.enterInTurn { [id = lease.id] in $0.keepers.removeValue(forKey: id)?.stop() }
  }
}
