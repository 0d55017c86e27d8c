import HTTP2
package import Keyspace
package import Logging
package import Member
import MemberTable
import NIOCore
import Raft
package import StoreAuthentication
import StoreAuthorization
import Synchronization

/// What all handlers of a member share.
package final class ServiceContext: Sendable {
  package let member: any ServingMember
  package let keyspace: Keyspace
  package let limits: ServiceLimits
  package let metrics: ServerMetrics
  package let logger: Logger
  /// As `Status` and `/version` tell it.
  package let version: String
  package let pools: WorkerPools
  let authenticator: StoreAuthenticator
  let quota: Quota
  let uncachedReads: UncachedReads
  let passwords = PasswordQueue()
  let streams = OpenStreams()
  let reflectionStreams = Atomic(0)
  let deferredBytes = Atomic(0)
  let rangeCounts = Mutex(RangeCounts())

  package init(
    member: any ServingMember, limits: ServiceLimits, metrics: ServerMetrics, logger: Logger, version: String,
    pools: WorkerPools, authenticator: StoreAuthenticator = StoreAuthenticator()
  ) {
    self.member = member
    self.limits = limits
    self.metrics = metrics
    self.logger = logger
    self.version = version
    self.pools = pools
    self.authenticator = authenticator
    quota = Quota(bytes: limits.quotaBytes)
    uncachedReads = UncachedReads(majorFaults: pools.majorFaults)
    keyspace = member.keyspace
  }

  package func header(revision: Int64) -> Header {
    let identity = member.identity
    return Header(
      clusterID: identity.clusterID, memberID: identity.memberID.rawValue, revision: revision,
      term: member.raftStatus.term)
  }

  /// A header at the keyspace's newest revision.
  package func header() -> Header {
    header(revision: keyspace.position.revision)
  }

  /// The state that requests are checked against. While authentication is disabled it is empty and takes no lock.
  var authState: AuthState { keyspace.isAuthEnabled ? keyspace.system.auth : AuthState() }

  /// Checks by the newest state. To cover a read, call it during `store.read` or after it.
  func permissions(of caller: Caller) -> Permissions { Permissions(authState, caller: caller) }

  /// Whether this member was added as a learner. One that is only catching up, to become a voter, serves all calls.
  var isLearner: Bool {
    member.raftStatus.role == .learner
      && keyspace.system.members.member(holding: member.identity.memberID.rawValue)?.isLearner == true
  }

  var hasLeader: Bool { member.raftStatus.leader != nil }
}
