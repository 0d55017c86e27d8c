import Bytes
import EtcdAPI
import Failpoints
import HTTP2
import Keyspace
import Member
import NIOCore
import StoreAuthentication
import StoreAuthorization

/// The Lease service; `LeaseKeepAlive`, a stream, is `KeepAliveCall`.
enum LeaseService {
  static let routes: [Route] = [
    .unary(RPC.Lease.leaseGrant, .user, grant),
    .unary(RPC.Lease.leaseRevoke, .user, revoke),
    .unary(RPC.Lease.leaseTimeToLive, .user, timeToLive),
    .unary(RPC.Lease.leaseLeases, .user, leases),
    // A lease runs out while a starting member holds its renewal, and another member could serve that.
    .stream(RPC.Lease.leaseKeepAlive, .user, startTimeout: .milliseconds(500)) { KeepAliveCall($0) },
  ]

  static let grant: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_LeaseGrantRequest = try parse(message)
    let limits = call.context.limits
    guard request.ttl <= limits.maxLeaseTTL else { throw EtcdError.leaseTTLTooLarge }
    let id = request.id != 0 ? request.id : newID(call.context)
    call.propose(.leaseGrant(id: id, ttl: max(request.ttl, limits.minLeaseTTL))) {
      result, header throws(GRPCStatus) in
      guard case .leaseGrant(let id, let ttl) = result else { throw UnaryCall.mismatch(result) }
      Failpoints.reach(.leaseGranted)
      var response = Etcdserverpb_LeaseGrantResponse()
      response.header = header.message
      response.id = id
      response.ttl = ttl
      return try serialize(response)
    }
  }

  private static func newID(_ context: ServiceContext) -> LeaseID {
    max(1, context.authenticator.options.randomBytes(8).reduce(0) { $0 << 8 | LeaseID($1) } & .max)
  }

  static let revoke: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_LeaseRevokeRequest = try parse(message)
    call.propose(.leaseRevoke(id: request.id)) { result, header throws(GRPCStatus) in
      guard case .leaseRevoke = result else { throw UnaryCall.mismatch(result) }
      Failpoints.reach(.leaseRevoked)
      return KVEncoding.header(header)
    }
  }

  /// The leader gives the time. The keys come from this member's keyspace, so that must first catch up.
  static let timeToLive: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_LeaseTimeToLiveRequest = try parse(message)
    guard request.keys else { return askForTimeToLive(request, call) }
    try call.confirmRead { askForTimeToLive(request, $0) }
  }

  private static func askForTimeToLive(_ request: Etcdserverpb_LeaseTimeToLiveRequest, _ call: UnaryCall) {
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    call.context.member.leaseTimeToLive(request.id, timeout: call.timeout, on: call.eventLoop) { result in
      let call = bound.value
      let (context, caller) = (call.context, call.caller)
      let read: @Sendable () -> Result<ByteBuffer, GRPCStatus> = {
        do throws(GRPCStatus) {
          return .success(try timeToLiveResponse(request, result, caller, context))
        } catch {
          return .failure(error)
        }
      }
      // A lease may have any number of keys.
      if request.keys { return call.respondFromPool(work: read) }
      switch read() {
      case .success(let message): call.respond(message)
      case .failure(let status): call.fail(status)
      }
    }
  }

  /// A lease that isn't there has a TTL of -1, and is no error.
  private static func timeToLiveResponse(
    _ request: Etcdserverpb_LeaseTimeToLiveRequest, _ result: Result<LeaseTime, RequestError>,
    _ caller: Caller, _ context: ServiceContext
  ) throws(GRPCStatus) -> ByteBuffer {
    var remaining: Int64 = -1
    var granted: Int64 = 0
    var keys: [[UInt8]] = []
    switch result {
    case .success(let time):
      do throws(KeyspaceError) {
        // The lease may have been revoked since the leader responded. It must not then appear to live without keys.
        guard let attached = request.keys ? try context.keyspace.keys(ofExisting: request.id) : [] else {
          break
        }
        let permissions = context.permissions(of: caller)
        for key in attached { try permissions.check(.read, KeyRange(start: key, end: .single)) }
        (remaining, granted, keys) = (time.remaining, time.granted, attached)
      } catch {
        throw GRPCStatus(error)
      }
    case .failure(.keyspace(.leaseNotFound)): break
    case .failure(let error): throw GRPCStatus(error)
    }
    let header = context.header()
    let size =
      WireSize.message(header.size) + WireSize.field(request.id) + WireSize.field(remaining)
      + WireSize.field(granted) + keys.reduce(0) { $0 + WireSize.message($1.count) }
    guard size <= RangeScan.maxResponseBytes else { throw EtcdError.responseTooLarge }
    return WireWriter.buffer(size: size) { writer in
      header.write(to: &writer)
      writer.field(0x10, request.id)
      writer.field(0x18, remaining)
      writer.field(0x20, granted)
      for key in keys {
        writer.message(0x2A, size: key.count)
        writer.raw(key)
      }
    }
  }

  static let leases: UnaryBody = { call, message throws(GRPCStatus) in
    let _: Etcdserverpb_LeaseLeasesRequest = try parse(message)
    try call.confirmRead { call throws(GRPCStatus) in
      let (context, caller) = (call.context, call.caller)
      call.respondFromPool {
        do throws(GRPCStatus) { return .success(try leasesResponse(caller, context)) } catch {
          return .failure(error)
        }
      }
    }
  }

  /// As in etcd, only a caller who may read the keys of all leases may list them.
  private static func leasesResponse(_ caller: Caller, _ context: ServiceContext) throws(GRPCStatus)
    -> ByteBuffer
  {
    let stored: [StoredLease]
    do throws(KeyspaceError) {
      stored = try context.keyspace.leases()
      let (permissions, reader) = (context.permissions(of: caller), PagedReader(context.keyspace.store))
      for lease in stored { try permissions.check(.read, lease: lease.id, in: reader) }
    } catch {
      throw GRPCStatus(error)
    }
    var response = Etcdserverpb_LeaseLeasesResponse()
    response.header = context.header().message
    response.leases = stored.map { lease in
      var status = Etcdserverpb_LeaseStatus()
      status.id = lease.id
      return status
    }
    return try serialize(response)
  }
}
