import EtcdAPI
import Failpoints
import HTTP2
import Keyspace
import Logging
import Member
import MemberHealth
import NIOCore
import Raft
import SwiftProtobuf

/// The Maintenance service. Alarms, downgrades and snapshots have files of their own.
enum MaintenanceService {
  static let status: UnaryBody = { call, message throws(GRPCStatus) in
    Failpoints.reach(.statusAsked)
    let context = call.context
    let status = context.member.status
    let system = context.keyspace.system
    var response = Etcdserverpb_StatusResponse()
    response.header = context.header().message
    response.version = context.version
    response.storageVersion = "\(context.version(of: context.keyspace.store.storageLevel)).0"
    response.dbSizeQuota = Int64(context.quota.bytes ?? 0)
    response.downgradeInfo.enabled = system.isDowngrading
    if system.isDowngrading {
      response.downgradeInfo.targetVersion = "\(context.version(of: system.level)).0"
    }
    response.leader = status.raft.leader?.rawValue ?? 0
    response.raftIndex = status.commitIndex
    response.raftTerm = status.raft.term
    response.raftAppliedIndex = status.appliedIndex
    response.isLearner = status.raft.role == .learner
    if status.raft.leader == nil { response.errors = [EtcdError.noLeader.message] }
    if let cause = status.readiness.statusError, !response.errors.contains(cause) {
      response.errors.append(cause)
    }
    response.errors += system.alarms.map { "memberID:\($0.member) alarm:\($0.name)" }
    do throws(StoreError) {
      let sizes = try context.keyspace.store.sizes()
      response.dbSize = Int64(sizes.file)
      response.dbSizeInUse = Int64(sizes.inUse)
    } catch {
      response.errors.append("\(error)")
    }
    response.errors += system.alarms.filter(\.isFenced).map { ReportedAlarm.statusError(ofFenced: $0.member) }
    call.respond(try serialize(response))
  }

  /// Shrinks this member's file while it goes on serving. As in etcd, the work continues if the client gives
  /// up.
  static let defragment: UnaryBody = { call, _ throws(GRPCStatus) in
    Failpoints.reach(.defragmentAsked)
    let context = call.context
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    // If the compaction takes longer than this, the space that it has freed so far is returned.
    context.member.awaitCompaction(timeout: .seconds(60), on: call.eventLoop) { _ in
      bound.value.respondFromPool(context.pools.hashes) { defragmentKeyspace(context) }
    }
  }

  private static func defragmentKeyspace(_ context: ServiceContext) -> Result<ByteBuffer, GRPCStatus> {
    let store = context.keyspace.store
    do throws(StoreError) {
      let before = try store.sizes().file
      try store.defragment()
      let after = try store.sizes().file
      context.logger.notice("keyspace defragmented", metadata: ["before": "\(before)", "after": "\(after)"])
      return .success(KVEncoding.header(context.header()))
    } catch {
      context.logger.error("\(error)")
      return .failure(GRPCStatus(.internalError, "\(error)"))
    }
  }

  static let hash: UnaryBody = { call, _ throws(GRPCStatus) in
    let context = call.context
    call.respondFromPool(context.pools.hashes) {
      hashKV(at: 0, context).flatMap { header, hash in
        var response = Etcdserverpb_HashResponse()
        response.header = header.message
        response.hash = hash.hash
        return encoded(response)
      }
    }
  }

  static let hashKV: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_HashKVRequest = try parse(message)
    let context = call.context
    call.respondFromPool(context.pools.hashes) {
      hashKV(at: request.revision, context).flatMap { header, hash in
        var response = Etcdserverpb_HashKVResponse()
        response.header = header.message
        response.hash = hash.hash
        response.compactRevision = hash.compactRevision
        response.hashRevision = hash.hashRevision
        return encoded(response)
      }
    }
  }

  private static func hashKV(
    at revision: Int64, _ context: ServiceContext
  ) -> Result<(Header, KeyspaceHash), GRPCStatus> {
    do throws(KeyspaceError) {
      let hash = try context.keyspace.store.hashKV(at: revision)
      Failpoints.reach(.hashTaken)
      return .success((context.header(), hash))
    } catch {
      return .failure(GRPCStatus(error))
    }
  }

  private static func encoded(_ response: some SwiftProtobuf.Message) -> Result<ByteBuffer, GRPCStatus> {
    do throws(GRPCStatus) { return .success(try serialize(response)) } catch { return .failure(error) }
  }

  /// Only the leader moves itself, as in etcd.
  static let moveLeader: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_MoveLeaderRequest = try parse(message)
    let status = call.context.member.status
    guard status.raft.role == .leader else { throw EtcdError.notLeader }
    let target = MemberID(request.targetID)
    guard status.members.contains(where: { $0.id == target && !$0.isLearner }) else {
      throw EtcdError.badTransferTarget
    }
    Failpoints.reach(.moveLeaderAsked)
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    call.context.member.transferLeadership(to: target, timeout: call.timeout, on: call.eventLoop) { result in
      let call = bound.value
      switch result {
      case .success: call.respond(KVEncoding.header(call.context.header()))
      case .failure(let error): call.fail(GRPCStatus(error))
      }
    }
  }
}
