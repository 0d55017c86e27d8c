import Bytes
import Failpoints
import HTTP2
import Keyspace
import Member
import NIOCore
import StoreAuthentication
import StoreAuthorization

/// One `LeaseKeepAlive` stream. Every request gets a response, in the order of the requests.
///
/// Waiting requests are renewed in batches, which share the leader's round of heartbeats. Requests of one batch
/// for the same lease share a renewal, since it begins after all of them have arrived.
final class KeepAliveCall: EndableStream {
  private let context: ServiceContext
  private let counters: MethodCounters
  private let eventLoop: any EventLoop
  private let credentials: CallCredentials
  private var call: (any ServerCall)?
  private var openID: UInt64 = 0
  private var waiting = CircularBuffer<LeaseID>()
  /// The requests under way that have no response yet, and the results of their renewals so far.
  private var batch = CircularBuffer<LeaseID>()
  private var results: [LeaseID: Result<Int64, RequestError>] = [:]
  private var clientIsDone = false

  init(_ incoming: IncomingCall) {
    let call = incoming.call
    self.call = call
    context = incoming.context
    counters = incoming.counters
    credentials = incoming.authorization.credentials
    eventLoop = call.eventLoop
    openID = context.streams.enter(
      self, on: eventLoop, requiresLeader: call.requiresLeader, followsCluster: true)
  }

  func received(_ message: ByteBuffer) {
    var id: LeaseID = 0
    do throws(GRPCStatus) {
      try decode(message) { (reader) throws(WireError) in
        while let field = try reader.field() {
          switch (field.number, field.type) {
          case (1, 0): id = try reader.int64()
          default: try reader.skip(field)
          }
        }
      }
    } catch {
      return end(error)
    }
    waiting.append(id)
    if waiting.count >= context.limits.maxWaitingKeepAlives { call?.setReceivingPaused(true) }
    renewNext()
  }

  func receivedEnd() {
    clientIsDone = true
    renewNext()
  }

  func writable() {
    renewNext()
  }

  func cancelled() {
    guard call != nil else { return }
    call = nil
    forget()
    counters.count(.cancelled)
  }

  func end(_ status: GRPCStatus) {
    guard let call else { return }
    self.call = nil
    forget()
    counters.count(status.code)
    call.finish(status)
  }

  private func forget() {
    context.streams.leave(openID)
    waiting.removeAll()
    batch.removeAll()
  }

  private func renewNext() {
    guard let call, batch.isEmpty else { return }
    guard !waiting.isEmpty else {
      if clientIsDone { end(.ok) }
      return
    }
    guard call.bufferedBytes < context.limits.watchBufferBytes else { return }
    while batch.count < context.limits.keepAliveBatch, let id = waiting.popFirst() { batch.append(id) }
    if waiting.count < context.limits.maxWaitingKeepAlives { call.setReceivingPaused(false) }
    results.removeAll(keepingCapacity: true)
    // Taken first, so that a response never reports a renewal at a revision after the lease's revocation.
    let header = context.header()
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    var asked: Set<LeaseID> = []
    let state = context.authState
    let permissions = Permissions(state, caller: context.authenticator.caller(for: credentials, in: state))
    for id in batch where asked.insert(id).inserted {
      do {
        if state.isEnabled {
          try permissions.check(.write, lease: id, in: PagedReader(context.keyspace.store))
        }
      } catch {
        return renewed(id, .failure(.keyspace(error)), header)
      }
      context.member.renewLease(id, timeout: context.limits.requestTimeout, on: eventLoop) { result in
        bound.value.renewed(id, result, header)
      }
    }
  }

  /// A lease that does not exist gets a TTL of 0. Any other failure ends the stream.
  private func renewed(_ id: LeaseID, _ result: Result<Int64, RequestError>, _ header: Header) {
    Failpoints.reach(.leaseRenewed)
    results[id] = result
    while let call, let next = batch.first, let result = results[next] {
      batch.removeFirst()
      switch result {
      case .success(let ttl): call.send(Self.response(header, id: next, ttl: ttl))
      case .failure(.keyspace(.leaseNotFound)): call.send(Self.response(header, id: next, ttl: 0))
      case .failure(let error): return end(GRPCStatus(error))
      }
    }
    renewNext()
  }

  static func response(_ header: Header, id: LeaseID, ttl: Int64) -> ByteBuffer {
    let size = WireSize.message(header.size) + WireSize.field(id) + WireSize.field(ttl)
    return WireWriter.buffer(size: size) { writer in
      header.write(to: &writer)
      writer.field(0x10, id)
      writer.field(0x18, ttl)
    }
  }
}
