internal import Configuration
internal import Logging
internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration

/// Before a corrupt member quarantines its data, this polls the peers until enough of them have the cluster's
/// data to form a quorum without this member.
///
/// One cause, such as a new version or a restored backup, can make the data of several members corrupt, or
/// look corrupt. If they all quarantined it, the cluster would lose its data. So if two of three members are
/// corrupt at once, each waits for the other. A member does not respond to its peers during the inquiry, so
/// they do not count it as having data.
///
/// `@unchecked Sendable`: all state is confined to the platform's event loop.
package final class PeerInquiry: @unchecked Sendable {
  private enum Response: CustomStringConvertible {
    case silent
    case refused(String)
    case hasNone
    case holdsData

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
  private static let timeout = TimeAmount.seconds(2)
  private static let reminder = TimeAmount.seconds(60)

  private let options: Member.Options
  private let corruption: PendingQuarantine
  private let platform: any Platform
  private let directory: MemberDirectory
  private let peers: [MemberRecord]
  private let needed: Int
  private let clusterID: UInt64
  private var responses: [MemberSlot: Response] = [:]
  private var connections: [any PeerConnection] = []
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
    let stored = options.storedVoters
    (directory, needed) = (stored.directory, stored.quorum)
    // A learner or an unstarted member may have become a voter since the list was stored. It counts only if
    // its own response says so.
    let candidates = stored.directory.records.filter { $0.isLearner || $0.isUnstarted }
    peers = stored.peers + candidates.filter { $0.name != options.member.name }
    clusterID = options.storedClusterID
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
    timer = platform.eventLoop.scheduleTask(in: Self.timeout) { self.endRound() }
    for peer in peers { ask(peer) }
  }

  private func ask(_ peer: MemberRecord) {
    let (round, slot) = (round, MemberSlot(initialID: MemberID(peer.id)))
    let targets = directory.targets(of: slot.initialID, announced: [])
    guard !targets.isEmpty else { return record(.silent, from: slot, in: round) }
    // `round` grows by two for each attempt, so this tries the peer's URLs in turn.
    let target = targets[round / 2 % targets.count]
    let network = platform.network.transport(usingTLS: target.usesTLS)
    let receiver = FrameReceiver()
    receiver.onFrame = { [weak self] in self?.received($0, from: slot, in: round) }
    receiver.onClose = { [weak self] _ in self?.record(.silent, from: slot, in: round) }
    network.dial(target.address, on: platform.eventLoop, receiver: receiver) { [self] result in
      guard case .success(let connection) = result else { return record(.silent, from: slot, in: round) }
      receiver.connection = connection
      guard round == self.round, completion != nil else { return connection.close() }
      connections.append(connection)
      connection.write(ByteBuffer(bytes: PeerFrame.hello(hello(to: slot)).encoded), taken: nil)
    }
  }

  /// The hello omits the incarnation, because the identity file may be what is corrupt.
  private func hello(to slot: MemberSlot) -> Hello {
    let configuration = options.configuration
    return Hello(
      clusterID: clusterID, from: configuration.slot(of: options.member).initialID,
      to: slot.initialID, membershipState: .joining, incarnation: 0, process: options.seed, purpose: .inquiry)
  }

  private func received(_ frame: PeerFrame, from slot: MemberSlot, in round: Int) {
    guard case .welcome(let welcome) = frame else { return }
    switch welcome {
    case .accepted(let peer, let membershipState, _):
      record(slot.holds(peer) && membershipState.isMember ? .holdsData : .hasNone, from: slot, in: round)
    case .refused(let reason), .redirected(let reason, _): record(.refused(reason), from: slot, in: round)
    case .refusedIncarnation, .refusedReplaced:
      record(.refused("data directory mismatch"), from: slot, in: round)
    }
  }

  private func record(_ response: Response, from slot: MemberSlot, in round: Int) {
    guard round == self.round, completion != nil, responses[slot] == nil else { return }
    responses[slot] = response
    if holders >= needed {
      finish(true)
    } else if responses.count == peers.count {
      endRound()
    }
  }

  private var holders: Int {
    responses.values.count { if case .holdsData = $0 { true } else { false } }
  }

  private func endRound() {
    guard completion != nil else { return }
    timer?.cancel()
    remind()
    // Late responses to this round are ignored from here on.
    round += 1
    closeAll()
    timer = platform.eventLoop.scheduleTask(in: Self.pause) { self.ask() }
  }

  private func remind() {
    let now = platform.eventLoop.now
    guard nextReminder.map({ now >= $0 }) ?? true else { return }
    nextReminder = now + Self.reminder
    let heard = peers.map { peer in
      "\(peer.name) \(responses[MemberSlot(initialID: MemberID(peer.id))] ?? .silent)"
    }
    options.logger.error(
      """
      this member's data is corrupt; waiting for \(needed) peers to confirm that they have the cluster's \
      data before quarantining it and recovering from them. Nothing was changed. Start the other \
      members. If their data is corrupt too, undo the common cause, such as a new version of Tern or a \
      restored backup. If `tern check data` then finds the data intact, delete the file named damage in \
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
