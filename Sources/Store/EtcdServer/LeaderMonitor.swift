import HTTP2
import NIOCore

extension ServerCall {
  /// Whether the client wants an error instead of waiting for a leader (clientv3's `WithRequireLeader`).
  var requiresLeader: Bool { headers.first("hasleader") == "true" }
}

/// Ends the streams that require a leader once there has been none for too long, so that their clients move to
/// a member that is not cut off.
enum LeaderMonitor {
  private static let interval = TimeAmount.milliseconds(250)

  static func start(_ context: ServiceContext, on loop: any EventLoop) {
    let leaderlessSince = NIOLoopBoundBox<NIODeadline?>.makeEmptyBox(eventLoop: loop)
    loop.scheduleRepeatedTask(initialDelay: interval, delay: interval) { _ in
      guard !context.hasLeader else { return leaderlessSince.value = nil }
      let since = leaderlessSince.value ?? loop.now
      leaderlessSince.value = since
      guard loop.now - since >= context.limits.leaderLossTolerance else { return }
      context.streams.endThoseRequiringLeader(EtcdError.noLeader)
    }
  }
}
