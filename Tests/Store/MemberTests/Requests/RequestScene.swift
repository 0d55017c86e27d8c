import Keyspace
import NIOCore
import NIOEmbedded
import Raft

@testable import Member

/// `ClientRequests` and the real `Raft` of member `a`. The test plays the peers and the applier, and sets the clock.
struct RequestScene {
  var requests: ClientRequests
  private(set) var raft: Raft
  var connected: [MemberID] = [.b, .c]
  var now = NIODeadline.uptimeNanoseconds(0)
  private(set) var outputs: [ClientRequests.Output] = []
  private(set) var messages: [Message.Content] = []
  private var responses: [ClientResponse] = []
  /// It only says where a response would go, and never runs.
  let client = EmbeddedEventLoop()

  /// A sole voter leads at once.
  init(voters: [MemberID] = [.a, .b, .c], level: FeatureLevel = .v2) {
    var system = SystemState()
    system.level = level
    requests = ClientRequests(
      RequestContext(myself: .a, term: 0, appliedIndex: 0, system: system, seed: 100),
      pending: PendingProposals(),
      leases: LeaseService(timing: LeaseTiming(), longestRoundTrip: .seconds(1)))
    raft = Raft(voters: voters)
    settle()
  }

  var deadline: NIODeadline { now + .seconds(5) }

  /// The commands that were forwarded, as "ID in TERM to LEADER".
  var forwards: [String] {
    outputs.flatMap { output -> [String] in
      guard case .forward(let commands, let term, let leader) = output else { return [] }
      return commands.map { "\($0.command[0]) in \(term) to \(leader)" }
    }
  }

  /// Returns the outcome of each request that has ended since the last call, with nil for a success.
  mutating func takeOutcomes() -> [RequestError?] { exchange(&responses, with: []).flatMap(\.outcomes) }

  mutating func propose(_ mark: UInt8) {
    requests.add([PendingProposal(command: [mark], deadline: deadline, eventLoop: client) { _ in }])
    settle()
  }

  mutating func read() {
    requests.add([PendingRead(deadline: deadline, eventLoop: client) { _ in }])
    settle()
  }

  mutating func renew(_ lease: LeaseID) {
    requests.add(
      PendingLeaseQuery(lease: lease, renews: true, deadline: deadline, eventLoop: client) { _ in }, at: now)
    settle()
  }

  mutating func hear(_ leader: MemberID, term: Term) {
    receive(.heartbeat(Heartbeat(commit: 0, sent: 0, round: 0)), from: leader, term: term)
  }

  mutating func receive(_ content: Message.Content, from peer: MemberID, term: Term) {
    step(.message(Message(term: term, content: content), from: peer))
    settle()
  }

  /// Responds to the last request for a read index.
  mutating func confirmReads(at index: LogIndex) {
    guard case .readIndex(let context)? = messages.last, let leader = raft.status.leader else { return }
    receive(.readIndexResponse(context: context, index: index), from: leader, term: raft.status.term)
  }

  mutating func step(_ input: Input) { raft.step(input, at: MonotonicTime(now)) }

  mutating func apply(through index: LogIndex, term: Term, system: SystemState? = nil) {
    var position = StorePosition()
    (position.appliedIndex, position.appliedTerm) = (index, term)
    requests.applied(
      ApplyResult(position: position, leaseChanges: [], system: system, isUrgent: true), at: now)
    settle()
  }

  mutating func wait(_ time: TimeAmount) {
    now = now + time
    requests.expire(at: now)
    settle()
  }

  mutating func settle() {
    while true {
      requests.feed(&raft, at: now, isConnected: connected.contains)
      outputs += requests.takeOutputs()
      responses += requests.takeResponses()
      let ready = raft.takeOutputs()
      guard !ready.isEmpty else { return }
      for output in ready {
        switch output {
        case .persist(let persist): step(.persisted(persist.ticket))
        case .send(let message, _): messages.append(message.content)
        case .statusChanged(let status): requests.statusChanged(to: status)
        case .proposalAccepted(let id, _): requests.proposalAccepted(id)
        case .proposalRefused(let id, let refusal): requests.proposalRefused(id, refusal)
        case .readReady(let ids, let index): requests.readReady(ids, at: index, now: now)
        case .readRefused(let ids, _): requests.readRefused(ids)
        default: break
        }
      }
    }
  }
}

extension ClientResponse {
  var outcomes: [RequestError?] {
    func error<Value>(_ result: Result<Value, RequestError>) -> RequestError? {
      if case .failure(let error) = result { error } else { nil }
    }
    return switch self {
    case .proposals(let proposals, let failure): proposals.map { _ in failure }
    case .heldProposal(_, let failure): [failure]
    case .reads(let reads, let result): reads.map { _ in error(result) }
    case .leaseQuery(_, let result): [error(result)]
    case .transfer(_, let result): [error(result)]
    case .memberChange(_, let result): [error(result)]
    }
  }
}
