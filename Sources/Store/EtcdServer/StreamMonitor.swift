import HTTP2
import Member
import MemberHealth
import NIOCore

extension Headers {
  /// Whether the client wants an error instead of waiting for a leader (clientv3's `WithRequireLeader`).
  var requiresLeader: Bool { first("hasleader") == "true" }
}

extension ServerCall {
  var requiresLeader: Bool { headers.requiresLeader }
}

/// Ends the streams that would otherwise fall silent, so that their clients resume at another member. A member that has
/// withdrawn ends all that follow the cluster. As in etcd, one that has had no leader for too long ends those that
/// require one.
enum StreamMonitor {
  private static let interval = TimeAmount.nanoseconds(Int64(ReadinessMonitor.period))

  static func start(_ context: ServiceContext, on loop: any EventLoop) {
    let leaderlessSince = NIOLoopBoundBox<NIODeadline?>.makeEmptyBox(eventLoop: loop)
    loop.scheduleRepeatedTask(initialDelay: interval, delay: interval) { _ in
      context.member.checkForHang()
      if let cause = context.member.withdrawal {
        context.streams.endThoseFollowingCluster(EtcdError.withdrawn(cause))
      }
      guard !context.hasLeader else { return leaderlessSince.value = nil }
      let since = leaderlessSince.value ?? loop.now
      leaderlessSince.value = since
      guard loop.now - since >= context.limits.leaderLossTolerance else { return }
      context.streams.endThoseRequiringLeader(EtcdError.noLeader)
    }
  }
}
