internal import NIOCore
internal import Synchronization

/// Bounds the memory that all connections of a server hold in requests and unsent responses.
///
/// When untrusted connections exceed their share, those that have held memory for the longest time are closed.
/// A legitimate client holds memory only until its first request is authenticated, so it is the last to go.
final class BufferBudget: Sendable {
  private struct Holder {
    let channel: any Channel
    let order: UInt64
    var bytes = 0
  }

  private struct Untrusted {
    var holders: [ObjectIdentifier: Holder] = [:]
    var bytes = 0
    var nextOrder: UInt64 = 0
  }

  let limits: WebServer.Limits
  private let trustedBytes = Atomic(0)
  private let untrusted = Mutex(Untrusted())

  init(_ limits: WebServer.Limits) {
    self.limits = limits
  }

  fileprivate var isExhausted: Bool { trustedBytes.load(ordering: .relaxed) > limits.trustedBytes.total }

  fileprivate func addTrusted(_ bytes: Int) {
    trustedBytes.add(bytes, ordering: .relaxed)
  }

  fileprivate func setUntrusted(_ bytes: Int, of channel: any Channel) {
    let evicted = untrusted.withLock { state in
      let key = ObjectIdentifier(channel)
      state.nextOrder += 1
      var holder = state.holders[key] ?? Holder(channel: channel, order: state.nextOrder)
      state.bytes += bytes - holder.bytes
      holder.bytes = bytes
      state.holders[key] = bytes > 0 ? holder : nil
      var evicted: [any Channel] = []
      while state.bytes > limits.untrustedBytes.total,
        let oldest = state.holders.min(by: { $0.value.order < $1.value.order })
      {
        state.holders[oldest.key] = nil
        state.bytes -= oldest.value.bytes
        evicted.append(oldest.value.channel)
      }
      return evicted
    }
    for channel in evicted { channel.close(promise: nil) }
  }
}

/// One connection's share of a ``BufferBudget``. It belongs to the connection's event loop.
final class BufferAccount {
  /// Less than this is not charged, so that small requests touch no shared state.
  static let allowance = 16 << 10

  private let budget: BufferBudget
  /// Nil once the connection is closed.
  private var channel: (any Channel)?
  private var charged = 0
  private(set) var isTrusted = false

  init(_ budget: BufferBudget, channel: any Channel) {
    self.budget = budget
    self.channel = channel
    channel.closeFuture.assumeIsolated().whenComplete { _ in
      self.charge(0)
      self.channel = nil
    }
  }

  func trust() {
    guard !isTrusted else { return }
    charge(0)
    isTrusted = true
  }

  /// Records what the connection holds now. This may close it, or other connections.
  func update(_ bytes: Int) {
    if !isTrusted, bytes > budget.limits.untrustedBytes.perConnection {
      channel?.close(promise: nil)
    } else {
      charge(bytes > Self.allowance ? bytes : 0)
    }
  }

  /// Whether a connection with `queuedBytes` of unsent responses has no room for another large one.
  func isBacklogged(queuedBytes: Int) -> Bool {
    queuedBytes > budget.limits.trustedBytes.perConnection || budget.isExhausted
  }

  private func charge(_ bytes: Int) {
    guard bytes != charged, let channel else { return }
    let added = bytes - charged
    charged = bytes
    if isTrusted { budget.addTrusted(added) } else { budget.setUntrusted(bytes, of: channel) }
  }
}
