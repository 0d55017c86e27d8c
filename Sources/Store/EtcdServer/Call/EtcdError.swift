package import Bytes
package import HTTP2
package import Keyspace
package import Member
package import MemberHealth
import MemberTable

/// etcd's errors as clients recognise them: its codes, and texts that their libraries compare.
package enum EtcdError {
  package static let emptyKey = GRPCStatus(.invalidArgument, "etcdserver: key is not provided")
  package static let keyNotFound = GRPCStatus(.invalidArgument, "etcdserver: key not found")
  package static let valueProvided = GRPCStatus(.invalidArgument, "etcdserver: value is provided")
  package static let leaseProvided = GRPCStatus(.invalidArgument, "etcdserver: lease is provided")
  package static let tooManyOperations = GRPCStatus(
    .invalidArgument, "etcdserver: too many operations in txn request")
  package static let duplicateKey = GRPCStatus(
    .invalidArgument, "etcdserver: duplicate key given in txn request")
  package static let invalidSortOption = GRPCStatus(.invalidArgument, "etcdserver: invalid sort option")
  package static let invalidCompare = GRPCStatus(
    .invalidArgument, "etcdserver: unknown compare result or target")
  package static let compacted = GRPCStatus(
    .outOfRange, "etcdserver: mvcc: required revision has been compacted")
  package static let futureRevision = GRPCStatus(
    .outOfRange, "etcdserver: mvcc: required revision is a future revision")
  package static let requestTooLarge = GRPCStatus(.invalidArgument, "etcdserver: request is too large")
  package static let tooManyRequests = GRPCStatus(.resourceExhausted, "etcdserver: too many requests")
  package static let responseTooLarge = GRPCStatus(
    .resourceExhausted, "trying to send message larger than max (512 MiB); use a limit to read in pages")
  package static let snapshotNotTaken = GRPCStatus(
    .deadlineExceeded,
    "etcdserver: snapshot aborted because the client read it too slowly; retry over a faster connection")
  package static let leaseNotFound = GRPCStatus(.notFound, "etcdserver: requested lease not found")
  package static let leaseExists = GRPCStatus(.failedPrecondition, "etcdserver: lease already exists")
  package static let leaseTTLTooLarge = GRPCStatus(.outOfRange, "etcdserver: too large lease TTL")
  package static let notForLearner = GRPCStatus(
    .failedPrecondition, "etcdserver: rpc not supported for learner")
  package static let noLeader = GRPCStatus(.unavailable, "etcdserver: no leader")
  package static let notLeader = GRPCStatus(.failedPrecondition, "etcdserver: not leader")
  package static let badTransferTarget = GRPCStatus(
    .failedPrecondition, "etcdserver: bad leader transferee")
  package static let timedOut = GRPCStatus(.unavailable, "etcdserver: request timed out")
  package static let timedOutLeaderLost = GRPCStatus(
    .unavailable, "etcdserver: request timed out, possibly due to previous leader failure")
  package static let stopped = GRPCStatus(.unavailable, "etcdserver: server stopped")
  package static let corrupt = GRPCStatus(.dataLoss, "etcdserver: corrupt cluster")

  /// The refusal of a member that has withdrawn. `ClientRotation` translates it for each kind of client.
  package static func withdrawn(_ cause: Readiness) -> GRPCStatus {
    GRPCStatus(.unavailable, cause.refusal, isUnprocessed: true)
  }

  /// A message that is no protobuf of its type. The code is grpc-go's; the text is for a client's author.
  package static func malformed(_ error: WireError) -> GRPCStatus {
    GRPCStatus(.internalError, "cannot decode the request as the method's protobuf message type: \(error)")
  }
}

extension GRPCStatus {
  package init(_ error: KeyspaceError) {
    switch error {
    case .compacted: self = EtcdError.compacted
    case .futureRevision: self = EtcdError.futureRevision
    case .keyNotFound: self = EtcdError.keyNotFound
    case .leaseNotFound: self = EtcdError.leaseNotFound
    case .leaseExists: self = EtcdError.leaseExists
    case .leaseTTLTooLarge: self = EtcdError.leaseTTLTooLarge
    case .valueProvided: self = EtcdError.valueProvided
    case .leaseProvided: self = EtcdError.leaseProvided
    case .emptyKey: self = EtcdError.emptyKey
    case .duplicateKey: self = EtcdError.duplicateKey
    case .tooManyOperations: self = EtcdError.tooManyOperations
    case .responseTooLarge: self = EtcdError.responseTooLarge
    case .corrupt, .unreadable, .corruptAlarm: self = EtcdError.corrupt
    case .auth(let error): self.init(error)
    case .members(let error): self.init(error)
    case .noSpace: self.init(.resourceExhausted, "etcdserver: mvcc: database space exceeded")
    case .tooManyAlarms: self.init(.resourceExhausted, "etcdserver: too many alarms; disarm some first")
    case .levelTooLow: self.init(.failedPrecondition, "etcdserver: not capable")
    case .levelInUse(let part): self.init(preventingDowngrade: part)
    }
  }

  private init(_ error: MemberTableError) {
    let (code, text): (Code, String) =
      switch error {
      case .notFound: (.notFound, "member not found")
      case .idExists: (.failedPrecondition, "member ID already exist")
      case .peerURLExists: (.failedPrecondition, "Peer URLs already exists")
      case .invalidURLs: (.invalidArgument, "given member URLs are invalid")
      case .notLearner: (.failedPrecondition, "can only promote a learner member")
      case .tooManyLearners: (.failedPrecondition, "too many learner members in cluster")
      case .tooManyMembers: (.failedPrecondition, "too many members in cluster; remove one first")
      case .learnerNotReady:
        (.failedPrecondition, "can only promote a learner member which is in sync with leader")
      // etcd sends this one without its code.
      case .notEnoughStarted: (.unknown, "re-configuration failed due to not enough started members")
      case .unhealthy: (.unavailable, "unhealthy cluster")
      }
    self.init(code, "etcdserver: \(text)")
  }

  package init(_ error: RequestError) {
    switch error {
    case .noLeader: self = EtcdError.noLeader
    case .notLeader: self = EtcdError.notLeader
    case .timedOut: self = EtcdError.timedOut
    case .timedOutLeaderLost: self = EtcdError.timedOutLeaderLost
    case .overloaded: self = EtcdError.tooManyRequests
    case .tooLarge: self = EtcdError.requestTooLarge
    case .stopping: self = EtcdError.stopped
    case .withdrawn(let cause): self = EtcdError.withdrawn(cause)
    case .keyspace(let error): self.init(error)
    case .badTransferTarget: self = EtcdError.badTransferTarget
    }
  }
}
