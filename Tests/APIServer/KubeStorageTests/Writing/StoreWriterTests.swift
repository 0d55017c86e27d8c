import Synchronization
import TestSupport
import Testing

@testable import KubeStorage

/// Gives the results of a script in turn, and records the writer's steps.
private final class ScriptedTransport: WriteTransport {
  let steps = Mutex<[String]>([])
  private let script: Mutex<[TransactionResult]>
  private let receipt: Result<Int64?, StoreFailure>

  init(_ script: [TransactionResult], receipt: Result<Int64?, StoreFailure>) {
    self.script = Mutex(script.reversed())
    self.receipt = receipt
  }

  func send(_ transaction: WriteTransaction, _ delivery: TransactionDelivery) -> TransactionResult {
    let epoch = transaction.epoch.map { " in \($0.modRevision)" } ?? ""
    steps.withLock { $0.append("\(delivery)\(epoch)\(transaction.id == nil ? " without receipt" : "")") }
    return script.withLock { $0.popLast() } ?? .failed(.refused("the script has ended"))
  }

  func findReceipt(_ id: WriteID, since: Int64) throws(StoreFailure) -> Int64? {
    steps.withLock { $0.append("search \(since)") }
    return try receipt.get()
  }
}

@Suite struct StoreWriterTests {
  private let creation = StoreWrite(key: [1], value: [2], modRevision: 0)
  private let update = StoreWrite(key: [1], value: [2], modRevision: 5)
  private let deletion = StoreWrite(key: [1], value: nil, modRevision: 5)
  private let applied = TransactionResult.applied(revision: 20)
  private let lost = TransactionResult.lost(cause: "reset")
  private let full = TransactionResult.noSpace(.refused("full"))
  private let unknown = "the outcome of the write is unknown"

  private func rejected(_ revision: Int64?, epoch: Int64 = 0) -> TransactionResult {
    .rejected(
      current: revision.map { StoredObject(key: [1], value: [2], modRevision: $0, createRevision: 1) },
      epoch: epoch)
  }

  /// Returns the steps and the outcome of a write that begins at revision 10.
  private func run(
    _ write: StoreWrite, _ script: [TransactionResult], receipt: Result<Int64?, StoreFailure> = .success(nil),
    isCancelled: Bool = false
  ) -> String {
    let (transport, epoch) = (ScriptedTransport(script, receipt: receipt), WriteEpoch(prefix: "", writer: 1))
    epoch.record(revision: 10)
    let task = VirtualScheduler().start(isCancelled: isCancelled) { () -> String in
      switch try await StoreWriter(transport, epoch: epoch).commit(write, if: .init(key: [9], modRevision: 1))
      {
      case .done(let revision): "done \(revision)"
      case .conflict(let current): "conflict \(current?.modRevision ?? 0)"
      case nil: "condition failed"
      }
    }
    return (transport.steps.withLock { $0 } + [task.value ?? task.failure?.cause ?? "waits"]).joined(
      separator: ", ")
  }

  @Test func `a rejection is final unless only the epoch was out of date`() {
    #expect(run(update, [rejected(6)]) == "impatient, conflict 6")
    #expect(run(update, [rejected(5)]) == "impatient, condition failed")
    #expect(run(creation, [rejected(6, epoch: 3)]) == "impatient in 0, conflict 6")
    #expect(
      run(creation, [rejected(nil, epoch: 3), rejected(nil, epoch: 3)])
        == "impatient in 0, impatient in 3, condition failed")
    #expect(run(StoreWrite(key: [1], value: nil, modRevision: 0), [applied]) == "impatient, done 20")
  }

  @Test func `a lost creation is searched for, and then tried patiently up to 20 times`() {
    #expect(run(creation, [lost], receipt: .success(11)) == "impatient in 0, search 10, done 11")
    #expect(run(creation, [lost, applied]) == "impatient in 0, search 10, patient in 0, done 20")
    #expect(run(creation, Array(repeating: lost, count: 19) + [applied]).hasSuffix("done 20"))
    #expect(run(creation, Array(repeating: lost, count: 20)).hasSuffix("voided 20 attempts at the write"))
  }

  @Test func `a lost update or deletion is sent again, and searched for only if it may have won`() {
    let endings: [(TransactionResult, String)] = [
      (applied, "done 20"), (rejected(5), "condition failed"), (rejected(10), "conflict 10"),
      (rejected(11), "search 10, conflict 11"), (rejected(nil), "search 10, conflict 0"),
      (lost, "\(unknown): reset"), (full, "\(unknown): full"),
      (.failed(.notWritten("down")), "\(unknown): down"),
    ]
    for write in [update, deletion] {
      for (second, ending) in endings {
        #expect(run(write, [lost, second]) == "impatient, repeatable, \(ending)")
      }
      #expect(run(write, [lost, rejected(12)], receipt: .success(11)).hasSuffix("done 11"))
      #expect(
        run(write, [lost, rejected(12)], receipt: .failure(.refused("no"))).hasSuffix(
          "\(unknown): the history could not be read: no"))
      #expect(run(write, [lost], isCancelled: true) == "impatient, \(unknown): reset")
    }
  }

  @Test func `only a deletion goes to a full store again, once and without a receipt`() {
    #expect(run(update, [full]) == "impatient, full")
    for (second, ending) in [(applied, "done 20"), (full, "full"), (lost, "\(unknown): reset")] {
      #expect(run(deletion, [full, second]) == "impatient, patient without receipt, \(ending)")
    }
  }

  @Test func `a receipt has every digit of the writer and the sequence`() {
    let id = WriteID(writer: 0x0123_4567_89AB_CDEF, sequence: 0xFEDC_BA98_7654_3210)

    #expect(id.bytes == bytes("0123456789abcdeffedcba9876543210"))
  }
}
