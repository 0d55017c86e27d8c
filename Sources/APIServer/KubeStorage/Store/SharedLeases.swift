internal import EtcdAPI
internal import EtcdClient
internal import NIOCore
internal import SwiftProtobuf

/// Gives objects with a time to live the leases that they hang on. A lease each would cost the masters more
/// than the objects do, so one serves all that come within a while, and lives that much longer. On its
/// client's loop.
final class SharedLeases {
  typealias Asker = UnsafeContinuation<Result<Int64, StoreFailure>, Never>

  private struct Lease {
    let id: Int64
    let expiresAt: NIODeadline
    var objects: Int
  }

  /// What one lease takes down with it when it expires is bounded.
  private static let maxObjects = 1000

  private let client: LoopClient
  /// By the time to live that was asked for, in seconds.
  private var current: [Int64: Lease] = [:]
  private var askers: [Int64: [Asker]] = [:]

  init(_ client: LoopClient) {
    self.client = client
  }

  /// A lease that keeps an object for `timeToLive` seconds, and at most a twentieth or a minute more.
  func ask(for timeToLive: Int64, _ asker: Asker) {
    if let lease = current[timeToLive], lease.objects < Self.maxObjects,
      lease.expiresAt >= client.eventLoop.now + .seconds(timeToLive)
    {
      current[timeToLive]?.objects += 1
      asker.resume(returning: .success(lease.id))
      return
    }
    askers[timeToLive, default: []].append(asker)
    if askers[timeToLive]?.count == 1 { grant(timeToLive) }
  }

  /// The store doesn't know it any more.
  func forget(_ id: Int64) {
    current = current.filter { $0.value.id != id }
  }

  private func grant(_ timeToLive: Int64) {
    let granted = timeToLive + min(max(timeToLive / 20, 1), 60)
    let request = Etcdserverpb_LeaseGrantRequest.with { $0.ttl = granted }
    let expiry = client.eventLoop.now + .seconds(granted)
    // A lease too many runs out by itself, so that it may be asked for again like a read.
    client.call(RPC.Lease.leaseGrant, ProtobufBytes.encode(request), kind: .read) { result in
      let askers = self.askers.removeValue(forKey: timeToLive) ?? []
      let response = Self.id(result)
      if case .success(let id) = response {
        let now = self.client.eventLoop.now
        self.current = self.current.filter { $0.value.expiresAt > now }
        self.current[timeToLive] = Lease(id: id, expiresAt: expiry, objects: askers.count)
      }
      for asker in askers { asker.resume(returning: response) }
    }
  }

  private static func id(_ result: Result<ByteBuffer, CallFailure>) -> Result<Int64, StoreFailure> {
    do throws(CallFailure) {
      let response = try ProtobufBytes.decode(Etcdserverpb_LeaseGrantResponse.self, result.get())
      return response.error.isEmpty ? .success(response.id) : .failure(.refused(response.error))
    } catch {
      return .failure(StoreFailure(error))
    }
  }
}
