internal import Host
package import NIOCore

extension EventLoopGroup {
  /// Lets the supervisor notice when one of these loops hangs, until they are shut down. Without a supervisor it does
  /// nothing.
  package func joinHeartbeat() {
    if let heartbeat = Heartbeat.process { join(heartbeat) }
  }

  func join(_ heartbeat: Heartbeat) {
    for loop in makeIterator() {
      loop.execute { [pulse = heartbeat.makePulse()] in loop.keepBeating(pulse) }
    }
  }
}

extension EventLoop {
  /// Only the scheduled task holds the pulse, so that ends with the loop.
  fileprivate func keepBeating(_ pulse: Heartbeat.Pulse) {
    pulse.beat()
    scheduleTask(in: TimeAmount(Heartbeat.interval.untilNextRound)) { self.keepBeating(pulse) }
  }
}
