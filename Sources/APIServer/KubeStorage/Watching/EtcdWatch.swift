internal import NIOCore

/// A watch as its reader sees it. Letting go of it cancels it.
final class EtcdWatch: StoreWatch {
  private let lane: StoreLane
  private let mailbox: WatchMailbox
  private let link: NIOLoopBoundBox<WatchLink?>

  init(
    _ lane: StoreLane, prefix: [UInt8], after revision: Int64, options: EtcdStore.Options
  ) {
    self.lane = lane
    let mailbox = WatchMailbox(maxBytes: options.watchBufferBytes)
    let link = NIOLoopBoundBox<WatchLink?>.makeBoxSendingValue(nil, eventLoop: lane.eventLoop)
    self.mailbox = mailbox
    self.link = link
    lane.enterInTurn { loop in
      let new = WatchLink(
        loop.client, prefix: prefix, after: revision, previousValues: options.previousValues,
        mailbox: mailbox)
      link.value = new
      new.start()
    }
  }

  deinit {
    lane.enterInTurn { [link] _ in
      link.value?.cancel()
      link.value = nil
    }
  }

  func next() async throws(StoreFailure) -> StoreWatchEvent {
    let (event, wasFull) = await mailbox.take()
    if wasFull { tell { $0.goOn() } }
    return try event.get()
  }

  func requestProgress() async {
    tell { $0.requestProgress() }
  }

  func cancel() {
    tell { $0.cancel() }
  }

  private func tell(_ body: @escaping @Sendable (WatchLink) -> Void) {
    lane.enterInTurn { [link] _ in
      if let link = link.value { body(link) }
    }
  }
}
