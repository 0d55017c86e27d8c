internal import Host
internal import Logging
internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration

/// Before a corrupt member quarantines its data, this polls the peers until enough of them have the cluster's
/// data to form a quorum without this member.
///
/// One cause, such as a new version or a restored backup, can make the data of several members corrupt, or
/// look corrupt. If they all quarantined it, the cluster would lose its data. So if two of three members are
/// corrupt at once, each waits for the other. A member does not respond to its peers during the inquiry, so
/// they do not count it as having data.
///
/// A peer may have moved while this member was down. So after a round without success, a peer with data is
/// asked for its member table. That adds addresses. If it is newer than this member's own, it also decides who
/// counts: after a change from five voters to three, two peers are enough, and one may be a new member.
///
/// `@unchecked Sendable`: all state is confined to the platform's event loop.
package final class PeerInquiry: @unchecked Sendable {
  private enum Response: CustomStringConvertible {
    case silent
    case refused(String)
    case hasNone
    case holdsData(at: MemberURL)

    var description: String {
      switch self {
      case .silent: "does not respond"
      case .refused(let reason): "rejected the connection (\(reason))"
      case .hasNone: "has no data yet"
      case .holdsData: "has the cluster's data"
      }
    }
  }

  private static let pause = TimeAmount.seconds(1)
  private static let reminder = TimeAmount.seconds(60)

  private let options: Member.Options
  private let corruption: PendingQuarantine
  private let platform: any Platform
  private var voters: Member.Options.Voters
  /// The log index of the table that `voters` comes from.
  private var tableIndex: LogIndex
  private let clusterID: UInt64
  private var responses: [MemberSlot: Response] = [:]
  private var connections: [any PeerConnection] = []
  private var peersTable: TableCopy?
  /// Responses from an earlier round are ignored, because their senders may have stopped since.
  private var round = 0
  private var timer: Scheduled<Void>?
  private var nextReminder: NIODeadline?
  private var completion: ((Bool) -> Void)?
  private var isStopped = false

  package init(_ options: Member.Options, _ corruption: PendingQuarantine, on platform: any Platform) {
    self.options = options
    self.corruption = corruption
    self.platform = platform
    let stored = options.storedTable
    (voters, tableIndex, clusterID) = (options.voters(in: stored.table), stored.index, stored.clusterID)
  }

  /// A learner or an unstarted member may have become a voter since the table was stored. It counts only if
  /// its own response says so.
  private var peers: [MemberRecord] {
    voters.peers
      + voters.directory.records.filter { ($0.isLearner || $0.isUnstarted) && $0.name != options.member.name }
  }

  /// Calls `completion` once, on the event loop: with true when enough peers have the data, or with false if
  /// the inquiry is stopped first.
  package func start(_ completion: @escaping (Bool) -> Void) {
    platform.eventLoop.preconditionInEventLoop()
    guard !isStopped else { return completion(false) }
    self.completion = completion
    ask()
  }

  package func stop() {
    isStopped = true
    finish(false)
  }

  /// Runs the inquiry from any thread. Returns whether enough peers had the data before the task was
  /// cancelled.
  func end() async -> Bool {
    await withTaskCancellationHandler {
      await withCheckedContinuation { (continuation: CheckedContinuation<Bool, Never>) in
        platform.eventLoop.execute { self.start { continuation.resume(returning: $0) } }
      }
    } onCancel: {
      platform.eventLoop.execute { self.stop() }
    }
  }

  private func ask() {
    round += 1
    responses = [:]
    // Members that are leaving still vote, so the quorum of such a table is not in force yet.
    if let copy = peersTable, copy.clusterID == clusterID, copy.index > tableIndex, !copy.table.isEmpty,
      copy.table.leaving.isEmpty
    {
      (voters, tableIndex) = (options.voters(in: copy.table), copy.index)
    }
    // TCP, TLS and the hello take a round trip each.
    timer = platform.eventLoop.scheduleTask(in: roundTrip * 3) { self.endRound() }
    for peer in peers { ask(peer) }
  }

  private func ask(_ peer: MemberRecord) {
    let (round, slot) = (round, MemberSlot(initialID: MemberID(peer.id)))
    let announced = peersTable?.table.member(holding: peer.id)?.peerURLs ?? []
    let targets = voters.directory.targets(of: slot.initialID, announced: announced)
    guard !targets.isEmpty else { return record(.silent, from: slot, in: round) }
    // `round` grows by two for each attempt, so this tries the peer's URLs in turn.
    let target = targets[round / 2 % targets.count]
    send(hello(to: slot.initialID, .inquiry), to: target) { [weak self] frame in
      guard let self else { return }
      guard let frame else { return record(.silent, from: slot, in: round) }
      received(frame, from: slot, at: target, in: round)
    }
  }

  /// A member shows its table to a dialer that expected another member. No peer holds this member's own slot.
  private func askForTable(at target: MemberURL) {
    var hello = hello(to: ownID, .consensus)
    hello.offerVersion4()
    send(hello, to: target) { [weak self] frame in
      if case .welcomeVersion4(.redirected(_, let copy)) = frame { self?.peersTable = copy }
    }
  }

  /// `receive` gets each frame, and nil if the connection fails or ends.
  private func send(_ hello: Hello, to target: MemberURL, receive: @escaping (PeerFrame?) -> Void) {
    let network = platform.network.transport(usingTLS: target.usesTLS).allowing(roundTrip: roundTrip)
    let receiver = FrameReceiver()
    receiver.onFrame = receive
    receiver.onClose = { _ in receive(nil) }
    network.dial(target.address, on: platform.eventLoop, receiver: receiver) { [self, round] result in
      guard case .success(let connection) = result else { return receive(nil) }
      receiver.connection = connection
      guard round == self.round, completion != nil else { return connection.close() }
      connections.append(connection)
      connection.write(ByteBuffer(bytes: PeerFrame.hello(hello).encoded), taken: nil)
    }
  }

  private var roundTrip: TimeAmount { TimeAmount(options.configuration.timing.longestRoundTrip) }

  private var ownID: MemberID { options.configuration.slot(of: options.member).initialID }

  /// The hello omits the incarnation, because the identity file may be what is corrupt.
  private func hello(to peer: MemberID, _ purpose: Hello.Purpose) -> Hello {
    Hello(
      clusterID: clusterID, from: ownID, to: peer, membershipState: .joining, incarnation: 0,
      process: options.seed, purpose: purpose)
  }

  private func received(_ frame: PeerFrame, from slot: MemberSlot, at target: MemberURL, in round: Int) {
    guard case .welcome(let welcome) = frame else { return }
    switch welcome {
    case .accepted(let peer, let membershipState, _):
      let holdsData = slot.holds(peer) && membershipState.isMember
      record(holdsData ? .holdsData(at: target) : .hasNone, from: slot, in: round)
    case .refused(let reason), .redirected(let reason, _): record(.refused(reason), from: slot, in: round)
    case .refusedIncarnation, .refusedReplaced:
      record(.refused("data directory mismatch"), from: slot, in: round)
    }
  }

  private func record(_ response: Response, from slot: MemberSlot, in round: Int) {
    guard round == self.round, completion != nil, responses[slot] == nil else { return }
    responses[slot] = response
    if holders.count >= voters.quorum {
      finish(true)
    } else if responses.count == peers.count {
      endRound()
    }
  }

  /// Where the peers with data have responded, in the order of `peers`.
  private var holders: [MemberURL] {
    peers.compactMap {
      if case .holdsData(let target) = response(of: $0) { target } else { nil }
    }
  }

  private func response(of peer: MemberRecord) -> Response {
    responses[MemberSlot(initialID: MemberID(peer.id))] ?? .silent
  }

  private func endRound() {
    guard completion != nil else { return }
    timer?.cancel()
    remind()
    // Late responses to this round are ignored from here on.
    round += 1
    closeAll()
    // In turn, because one may be cut off from the others, and have an old table.
    if !holders.isEmpty { askForTable(at: holders[round / 2 % holders.count]) }
    timer = platform.eventLoop.scheduleTask(in: Self.pause) { self.ask() }
  }

  private func remind() {
    let now = platform.eventLoop.now
    guard nextReminder.map({ now >= $0 }) ?? true else { return }
    nextReminder = now + Self.reminder
    let heard = peers.map { "\(voters.directory.name(of: MemberID($0.id))) \(response(of: $0))" }
    options.logger.error(
      """
      this member's data is corrupt; waiting for \(voters.quorum) peers to confirm that they have the cluster's \
      data before quarantining it and recovering from them. Nothing was changed. Start the other \
      members. If their data is corrupt too, undo the common cause, such as a new version of Tern or a \
      restored backup. If \(ProgramName.quoting("check data")) then finds the data intact, delete the file named damage in \
      \(options.dataDirectory), if it exists, and restart
      """,
      metadata: ["damage": "\(corruption.cause)", "others": "\(heard.joined(separator: ", "))"])
  }

  private func finish(_ isEnough: Bool) {
    timer?.cancel()
    let last = completion
    completion = nil
    closeAll()
    last?(isEnough)
  }

  private func closeAll() {
    let open = connections
    connections = []
    for connection in open { connection.close() }
  }
}

/// Corruption that will be quarantined once the peers are known to have the data: see `PeerInquiry`.
package struct PendingQuarantine: Error, CustomStringConvertible {
  package let cause: any Error

  package var description: String { "\(cause)" }
}
