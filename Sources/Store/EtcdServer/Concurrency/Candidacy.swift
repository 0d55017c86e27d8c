import EtcdAPI
import FoundationEssentials
import HTTP2
import SwiftProtobuf

/// A `Lock` or `Campaign` call: it joins a ``WaitQueue`` and waits until it is first.
///
/// If the client cancels, its key is deleted. If this member fails or stops, the key stays, so the client keeps
/// its place by calling another member with the same lease.
///
/// Invariant: a call wins only if it was the last to write the key, and a cancelled call deletes the key only on the
/// same condition. So a deletion that comes late cannot take the lock from another call with the same lease.
final class Candidacy {
  struct Place {
    var key: Data
    var lease: Int64
    var createRevision: Int64
    /// When this call wrote the key.
    var modRevision: Int64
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
  ///   - value: It replaces that of a key which the lease already has. With nil, that key keeps its value.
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
    txn.failure = reads + [value == nil ? .touch(key) : put]
    var isCancelled = false
    call.onCancel = { isCancelled = true }
    call.txn(txn) { [self] response in
      // The reads came before the put, so a new key is in neither.
      let created = response.keyValue(at: 0)?.createRevision ?? response.header.revision
      var place = Place(
        key: key, lease: lease, createRevision: created, modRevision: response.header.revision,
        header: response.header)
      if !response.succeeded { place.header.revision -= 1 }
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
      guard let own = response.keyValue(at: 0), own.createRevision == place.createRevision else {
        return call.end(lost)
      }
      guard let ahead = response.keyValue(at: 1) else {
        return own.modRevision == place.modRevision ? won(place, response.header) : reclaim(place)
      }
      let deletions = [ahead.key, place.key].map { key in
        Etcdserverpb_WatchCreateRequest.with {
          ($0.key, $0.startRevision, $0.filters) = (key, response.header.revision + 1, [.noput])
        }
      }
      call.watch(deletions, onEvent: { _, _ in false }, then: { self.wait(at: place) })
    }
  }

  /// Takes the first place back from another call with the same lease.
  ///
  /// That call may have won already, so a cancellation from here on leaves the key to the lease.
  private func reclaim(_ place: Place) {
    call.txn(.init(if: place.key, createdAt: place.createRevision, then: [.touch(place.key)])) { [self] in
      if $0.succeeded { won(place, $0.header) } else { call.end(lost) }
    }
  }

  private func leave(_ place: Place) {
    call.txn(.init(if: place.key, modifiedAt: place.modRevision, then: [.delete(place.key)])) { _ in }
  }
}
