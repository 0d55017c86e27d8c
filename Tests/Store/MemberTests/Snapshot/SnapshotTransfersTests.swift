import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct SnapshotTransfersTests {
  private let start = NIODeadline.uptimeNanoseconds(0)
  private var transfers: SnapshotTransfers

  init() {
    var limits = Limits()
    (limits.logKeepEntries, limits.logKeepBytes) = (2, 1000)
    transfers = SnapshotTransfers(limits: limits, seed: 100)
  }

  private func snapshot(at index: LogIndex) -> ReceivedSnapshot {
    let descriptor = SnapshotDescriptor(position: LogPosition(index: index, term: 1), membership: .none)
    return ReceivedSnapshot(descriptor: descriptor, term: 1, path: "\(index)")
  }

  private func words(_ outputs: [SnapshotTransfers.Output]) -> [String] {
    outputs.map {
      switch $0 {
      case .send(let name, _): "send \(name)"
      case .cancel(let name): "cancel \(name)"
      case .step: "step"
      case .discard(let snapshot): "discard \(snapshot.path)"
      case .install(let snapshot): "install \(snapshot.path)"
      case .cutLog(let position): "cut \(position.index)"
      case .fail: "fail"
      }
    }
  }

  /// Reports a checkpoint at the end of a log of 20 entries.
  private mutating func cut(
    applied: LogIndex = 20, logBytes: Int = 100, downgrade: LogIndex? = nil, after seconds: Int64 = 0
  )
    -> String?
  {
    let storage = SnapshotTransfers.Storage(
      appliedIndex: applied, logBytes: logBytes, keyspaceBytes: 0, downgradeIndex: downgrade)
    return words(
      transfers.checkpointed(
        snapshot(at: 20).descriptor, Raft(entries: 20), storage, at: start + .seconds(seconds))
    ).last
  }

  @Test
  mutating func `a stream replaces the earlier one to the same follower, whose end Raft does not hear of`() {
    let sent = [.b, .c, .b].map { words(transfers.send(to: $0, isReachable: true, checkpointIndex: 1)) }
    let ended = [101, 103].map { words(transfers.streamEnded(name: $0, to: .b, at: start)) }

    #expect(sent == [["send 101"], ["send 102"], ["cancel 101", "send 103"]] && ended == [[], ["step"]])
    #expect(words(transfers.termChanged()) == ["cancel 102", "cancel 103"])
  }

  @Test mutating func `each received file is installed or discarded`() {
    var done = words(transfers.received(snapshot(at: 1), from: .b, isIgnored: false))
    done += words(transfers.received(snapshot(at: 2), from: .b, isIgnored: false))
    done += words(transfers.received(snapshot(at: 3), from: .c, isIgnored: true))
    done += [1, 2, 2].flatMap { words(transfers.install(snapshot(at: $0).descriptor)) }

    #expect(done == ["step", "discard 1", "step", "discard 3", "fail", "install 2", "fail"])
  }

  @Test mutating func `the log keeps a tail behind what is applied, but nothing before a downgrade`() {
    #expect(
      [cut(), cut(applied: 10), cut(applied: 2), cut(downgrade: 19)] == ["cut 18", "cut 8", nil, "cut 19"])
  }

  @Test
  mutating func `the log stays for the receiver of the oldest snapshot, within limits of time and size`() {
    for index: LogIndex in [5, 3, 7] {
      _ = transfers.send(to: MemberID(index), isReachable: true, checkpointIndex: index)
    }
    _ = transfers.streamEnded(name: 102, to: MemberID(3), at: start)

    #expect([cut(after: 59), cut(after: 61), cut(logBytes: 4000)] == ["cut 3", "cut 5", "cut 18"])
  }
}
