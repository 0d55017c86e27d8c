import EtcdAPI
import FoundationEssentials
import HTTP2
import SwiftProtobuf

/// A `Lock` or `Campaign` call: it joins a ``WaitQueue`` and waits until it is first.
///
/// If the client cancels, its key is deleted. If this member fails or stops, the key stays, so the client keeps
/// its place by calling another member with the same lease. A deletion that came late could take the lock from
/// that second call, which is why none is retried.
final class Candidacy {
  struct Place {
    var key: Data
    var lease: Int64
    var createRevision: Int64
    /// The header from when the key was created or found.
    var header: Etcdserverpb_ResponseHeader
  }

  /// The TTL in seconds of the lease for a caller that brings none, as in etcd.
  private static let defaultTTL: Int64 = 60

  private let call: ConcurrencyCall
  private let queue: WaitQueue
  private let value: Data?
  private let lost: GRPCStatus
  private let won: (Place, Etcdserverpb_ResponseHeader) -> Void

  /// - Parameters:
  ///   - value: It replaces that of a key which the lease already has. With nil, that key stays as it is.
  ///   - lost: The status if the key disappears during the wait, as when its lease expires.
  init(
    _ call: ConcurrencyCall, name: Data, value: Data?, lost: GRPCStatus,
    won: @escaping (Place, Etcdserverpb_ResponseHeader) -> Void
  ) {
    self.call = call
    queue = WaitQueue(name: name)
    self.value = value
    self.lost = lost
    self.won = won
  }

  func start(lease: Int64) {
    guard lease == 0 else { return join(lease) }
    let grant = Etcdserverpb_LeaseGrantRequest.with { $0.ttl = Self.defaultTTL }
    call.request(RPC.Lease.leaseGrant, grant, as: Etcdserverpb_LeaseGrantResponse.self) {
      if self.call.isOpen { self.join($0.id) }
    }
  }

  private func join(_ lease: Int64) {
    let key = queue.key(of: lease)
    let reads: [Etcdserverpb_RequestOp] = [.get(.with { $0.key = key }), .get(queue.first)]
    let put = Etcdserverpb_RequestOp.put(key, value ?? Data(), lease: lease)
    var txn = Etcdserverpb_TxnRequest(if: key, createdAt: 0, then: reads + [put])
    txn.failure = reads
    if let value {
      let update = Etcdserverpb_TxnRequest.with {
        $0.compare = [.with { ($0.key, $0.target, $0.result, $0.value) = (key, .value, .notEqual, value) }]
        $0.success = [put]
      }
      txn.failure.append(.with { $0.requestTxn = update })
    }
    var isCancelled = false
    call.onCancel = { isCancelled = true }
    call.txn(txn) { [self] response in
      // The reads came before the put, so a new key is in neither.
      let created = response.keyValue(at: 0)?.createRevision ?? response.header.revision
      var place = Place(key: key, lease: lease, createRevision: created, header: response.header)
      if response.responses.last?.responseTxn.succeeded == true { place.header.revision -= 1 }
      let isFirst = (response.keyValue(at: 1)?.key ?? key) == key
      guard call.isOpen else {
        // A lock that the lease held before this call is not this call's to release.
        if isCancelled, response.succeeded || !isFirst { leave(place) }
        return
      }
      call.onCancel = { self.leave(place) }
      if isFirst { won(place, response.header) } else { wait(at: place) }
    }
  }

  /// Watches only the candidate right ahead, so that a release wakes one waiter and not all.
  private func wait(at place: Place) {
    call.read([.with { $0.key = place.key }, queue.predecessor(of: place.createRevision)]) {
      [self] response in
      guard response.keyValue(at: 0)?.createRevision == place.createRevision else { return call.end(lost) }
      guard let ahead = response.keyValue(at: 1) else { return won(place, response.header) }
      let deletions = [ahead.key, place.key].map { key in
        Etcdserverpb_WatchCreateRequest.with {
          ($0.key, $0.startRevision, $0.filters) = (key, response.header.revision + 1, [.noput])
        }
      }
      call.watch(deletions, onEvent: { _, _ in false }, then: { self.wait(at: place) })
    }
  }

  private func leave(_ place: Place) {
    call.txn(.init(if: place.key, createdAt: place.createRevision, then: [.delete(place.key)])) { _ in }
  }
}
