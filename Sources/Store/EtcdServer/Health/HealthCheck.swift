import HTTP2
import Keyspace
import Member
import MemberHealth
import NIOCore
import Raft

/// The checks behind `/livez` and `/readyz`, under etcd's names.
enum HealthCheck: String, CaseIterable {
  case dataCorruption = "data_corruption"
  case serializableRead = "serializable_read"
  case linearizableRead = "linearizable_read"
  case nonLearner = "non_learner"

  static let liveness = [serializableRead]
  static let readiness = allCases

  /// Succeeds with the reason why the check fails, or with nil if it passes.
  func run(_ context: ServiceContext, on loop: any EventLoop) -> EventLoopFuture<String?> {
    switch self {
    case .dataCorruption:
      var isCorrupt = context.ownAlarms.contains { $0.kind == .corrupt }
      if case .corrupt = Self.read(context) { isCorrupt = true }
      return loop.makeSucceededFuture(isCorrupt ? "alarm activated: CORRUPT" : nil)
    case .serializableRead:
      return loop.makeSucceededFuture(Self.read(context).map { GRPCStatus($0).message })
    case .linearizableRead:
      guard context.hasLeader else { return loop.makeSucceededFuture(EtcdError.noLeader.message) }
      // A member whose disk is full or whose log hangs may still confirm a read.
      if let cause = context.member.status.readiness.statusError { return loop.makeSucceededFuture(cause) }
      let promise = loop.makePromise(of: String?.self)
      context.member.confirmRead(timeout: context.limits.requestTimeout, on: loop) { result in
        switch result {
        case .success: promise.succeed(Self.read(context).map { GRPCStatus($0).message })
        case .failure(let error): promise.succeed(GRPCStatus(error).message)
        }
      }
      return promise.futureResult
    case .nonLearner:
      let isLearner = context.member.status.raft.role == .learner
      return loop.makeSucceededFuture(isLearner ? "not supported for learner" : nil)
    }
  }

  /// Looks up one key in this member's keyspace.
  private static func read(_ context: ServiceContext) -> KeyspaceError? {
    do throws(KeyspaceError) {
      _ = try context.keyspace.store.read { (reader) throws(KeyspaceError) in
        try reader.version(of: [0], at: reader.position.revision)
      }
      return nil
    } catch {
      return error
    }
  }
}

extension ServiceContext {
  /// The alarms that make this member unhealthy. That of another, fenced member does not: probes would take the
  /// healthy majority out of service.
  var ownAlarms: [Alarm] {
    let myself = member.identity.memberID.rawValue
    return keyspace.system.alarms.filter { !$0.isFenced || $0.member == myself }
  }
}
