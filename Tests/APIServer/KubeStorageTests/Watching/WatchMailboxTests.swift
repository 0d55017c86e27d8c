import TestSupport
import Testing

@testable import KubeStorage

extension StoreWatchEvent {
  var text: String {
    switch self {
    case .changes(let changes, let revision): "\(changes.map(\.object.modRevision)) to \(revision)"
    case .progress(let revision): "progress \(revision)"
    }
  }
}

@Suite struct WatchMailboxTests {
  private let time = VirtualScheduler()
  private let mailbox = WatchMailbox(maxBytes: 204)

  /// A change counts 100 bytes besides its key and its value.
  private func put(_ revision: Int64, value: [UInt8] = [1]) -> Bool {
    let object = StoredObject(key: [1], value: value, modRevision: revision, createRevision: 1)
    return mailbox.put([StoredChange(kind: .put, object: object)], revision: revision)
  }

  private func take(isCancelled: Bool = false) -> VirtualTask<String> {
    time.start(isCancelled: isCancelled) {
      let (event, wasFull) = await mailbox.take()
      return try event.get().text + (wasFull ? ", was full" : "")
    }
  }

  @Test func `changes become one batch, before later progress and the first failure`() {
    #expect(put(1) && !put(2, value: [1, 2]) && take().value == "[1, 2] to 2, was full")
    #expect(put(3) && put(4))
    mailbox.put(progress: 5)
    for failure in [StoreFailure.tooLarge, .cancelled] { mailbox.end(failure) }

    #expect([take().value, take().value] == ["[3, 4] to 4", "progress 5"])
    #expect([take().failure, take().failure] == [.tooLarge, .tooLarge])
  }

  @Test func `a change outdates earlier progress`() {
    mailbox.put(progress: 1)

    #expect(put(2) && take().value == "[2] to 2" && take().isWaiting)
  }

  @Test func `a reader's cancellation does not end the watch`() {
    let reader = take()

    reader.cancel()

    #expect(reader.failure == .cancelled && take(isCancelled: true).failure == .cancelled)
    #expect(put(1) && take().value == "[1] to 1")
  }
}
