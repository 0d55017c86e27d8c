internal import Host
internal import Keyspace
internal import Logging
internal import NIOCore
internal import Raft

/// Writes an incoming snapshot to a file on a worker thread, and acknowledges the bytes that are written. A
/// broken stream resumes on the next connection that offers the same snapshot.
///
/// It is confined to the consensus loop's event loop, except for `SnapshotWriting`, which the worker owns.
final class SnapshotReceiver {
  private struct Incoming {
    var offer: SnapshotOffer
    var received: UInt64 = 0
    var from: MemberID
    var path: String
  }

  private struct Check: Hashable {
    var name: UInt64
    var bytes: UInt64
    var from: MemberID
  }

  private let eventLoop: any EventLoop
  private let folder: String
  private let logger: Logger
  private var current: Incoming?
  /// The snapshots that are completely received and not verified yet. They are verified one at a time.
  private var checks: [Check] = []
  /// The snapshot that is being verified.
  private var looking: Check?
  /// The last snapshot that was accepted. Its sender may have missed the response.
  private var last: (name: UInt64, from: MemberID)?
  /// Each sender's latest connection, and the name of the snapshot that it offered there.
  private var connections: [MemberID: (stream: PeerListener.Connection, name: UInt64?)] = [:]
  /// Makes file names unique, because an earlier snapshot of the same name may still wait to be installed.
  private var files = 0
  /// The interval of keep-alives during verification, which may take longer than the sender's timeout.
  private static let reassurance = TimeAmount.seconds(5)
  private let worker: any Worker<SnapshotWriting.Job>
  private var onReceived: ((ReceivedSnapshot, MemberID) -> Void)?

  /// Receives snapshots into `folder`. It empties that first, since an earlier process's files are of no use.
  init(
    folder: String, platform: any Platform, logger: Logger,
    inspect: @escaping SnapshotInspection = DataCheck.inspect(snapshot:),
    onFailure: @escaping @Sendable (any Error) -> Void,
    onReceived: @escaping (ReceivedSnapshot, MemberID) -> Void
  ) {
    self.folder = folder
    eventLoop = platform.eventLoop
    self.logger = logger
    self.onReceived = onReceived
    let writing = SnapshotWriting(folder: folder, inspect: inspect)
    worker = platform.startWorker("snapshot") { jobs in
      do {
        try writing.perform(jobs)
      } catch let error as FileError where error.isOutOfSpace {
        logger.error(
          "no disk space for the incoming snapshot; the transfer is paused until space is freed",
          metadata: ["error": "\(error)"])
        return WorkerPause(milliseconds: 1000)
      } catch {
        onFailure(error)
      }
      return nil
    }
  }

  func stop() {
    onReceived = nil
    worker.stop()
  }

  func take(_ connection: PeerListener.Connection, from peer: MemberID) {
    connections[peer]?.stream.close()
    connections[peer] = (connection, nil)
    connection.onSnapshotFrame = { [unowned self, unowned connection] in
      self.received($0, over: connection, from: peer)
    }
    connection.onClose = { [weak self, unowned connection] in
      if self?.connections[peer]?.stream === connection { self?.connections[peer] = nil }
    }
  }

  private func received(_ frame: PeerFrame, over connection: PeerListener.Connection, from peer: MemberID) {
    guard connections[peer]?.stream === connection else { return connection.close() }
    switch frame {
    case .snapshotOffer(let offer):
      connections[peer]?.name = offer.name
      take(offer, over: connection, from: peer)
    case .snapshotChunk(let offset, let bytes):
      guard let current = current(of: peer), offset == current.received else { return connection.close() }
      self.current?.received += UInt64(bytes.count)
      take(bytes, upTo: offset + UInt64(bytes.count), over: connection)
    case .snapshotDone:
      // The sender repeated this on a new connection, which will get the response.
      if checks.contains(where: { $0.from == peer && $0.name == connections[peer]?.name }) { return }
      guard let current = current(of: peer) else { return connection.close() }
      self.current = nil
      finish(current, from: peer)
    default: connection.close()
    }
  }

  private func take(_ offer: SnapshotOffer, over connection: PeerListener.Connection, from peer: MemberID) {
    if let last, last == (offer.name, peer) { return connection.send(.snapshotAccepted) }
    if let check = checks.first(where: { $0.name == offer.name && $0.from == peer }) {
      // If the snapshot is still queued, the sender hears when its verification begins.
      if looking == check { connection.send(.snapshotResume(offset: check.bytes)) }
      return
    }
    if let current = current(of: peer) { return take([], upTo: current.received, over: connection) }
    // A deposed leader must not interrupt its successor's transfer.
    if let current, offer.term < current.offer.term { return connection.close() }
    logger.info("receiving snapshot", metadata: ["index": "\(offer.position.index)"])
    files += 1
    let path = "\(folder)/\(String(offer.name, radix: 16))-\(files).snapshot"
    current = Incoming(offer: offer, from: peer, path: path)
    worker.submit(.begin(path: path))
    connection.send(.snapshotResume(offset: 0))
  }

  /// Returns the transfer in progress, if it is the one that this peer offered last.
  private func current(of peer: MemberID) -> Incoming? {
    current.flatMap { $0.from == peer && $0.offer.name == connections[peer]?.name ? $0 : nil }
  }

  /// Acknowledges the bytes only once they are written, so that the sender pauses when chunks pile up here.
  private func take(_ bytes: [UInt8], upTo end: UInt64, over connection: PeerListener.Connection) {
    let bound = NIOLoopBound(connection, eventLoop: eventLoop)
    worker.submit(
      .chunk(bytes) { [eventLoop] in
        eventLoop.execute { bound.value.send(.snapshotResume(offset: end)) }
      })
  }

  private func finish(_ incoming: Incoming, from peer: MemberID) {
    let offer = incoming.offer
    let check = Check(name: offer.name, bytes: incoming.received, from: peer)
    guard let membership = try? Membership(decoding: offer.membership) else {
      return refuse(check, InvalidMembership())
    }
    checks.append(check)
    let snapshot = ReceivedSnapshot(
      descriptor: SnapshotDescriptor(position: offer.position, membership: membership), term: offer.term,
      path: incoming.path)
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    worker.submit(
      .finish(
        position: offer.position,
        begun: { [eventLoop] in eventLoop.execute { bound.value.begun(check) } },
        done: { [eventLoop] problem in eventLoop.execute { bound.value.finished(check, snapshot, problem) } })
    )
  }

  private func begun(_ check: Check) {
    looking = check
    reassure(check)
  }

  private func finished(_ check: Check, _ snapshot: ReceivedSnapshot, _ problem: (any Error)?) {
    checks.removeAll { $0 == check }
    if looking == check { looking = nil }
    guard let onReceived else { return }
    if let problem { return refuse(check, problem) }
    last = (check.name, check.from)
    connection(of: check)?.send(.snapshotAccepted)
    onReceived(snapshot, check.from)
  }

  private func reassure(_ check: Check) {
    guard looking == check, onReceived != nil else { return }
    connection(of: check)?.send(.snapshotResume(offset: check.bytes))
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    eventLoop.scheduleTask(in: Self.reassurance) { bound.value.reassure(check) }
  }

  /// Returns the connection on which the sender last offered this snapshot.
  private func connection(of check: Check) -> PeerListener.Connection? {
    connections[check.from].flatMap { $0.name == check.name ? $0.stream : nil }
  }

  /// Rejects the snapshot. The sender's data may be corrupt, which is no reason for this member to stop.
  private func refuse(_ check: Check, _ problem: any Error) {
    if let givenUp = problem as? SnapshotGivenUp {
      logger.info(
        "abandoned incoming snapshot", metadata: ["peer": "\(check.from)", "reason": "\(givenUp.reason)"])
    } else {
      logger.error(
        "rejected invalid snapshot from peer", metadata: ["peer": "\(check.from)", "error": "\(problem)"])
    }
    connection(of: check)?.close()
  }
}

private struct InvalidMembership: Error, CustomStringConvertible {
  let description = "cannot decode the snapshot's membership"
}
