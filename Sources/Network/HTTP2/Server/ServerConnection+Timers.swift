internal import NIOCore

/// The calls' deadlines, and the timeouts of a silent client.
extension ServerConnection {
  func setTimer(_ deadline: NIODeadline) {
    deadlineTimer.set(deadline, on: eventLoop) { self.timerFired() }
  }

  private func timerFired() {
    deadlineTimer.rang()
    let now = NIODeadline.now()
    var next = NIODeadline.distantFuture
    for call in http2.owners {
      guard !call.isEnded, let deadline = call.deadline else { continue }
      if deadline <= now {
        abort(call, GRPCStatus(.deadlineExceeded, "context deadline exceeded"))
      } else {
        next = min(next, deadline)
      }
    }
    if next < .distantFuture { setTimer(next) }
  }

  func pingTimerFired() {
    pingTimer.rang()
    guard !isClosing else { return }
    http2.acknowledgeBandwidthPing(evenWithoutBulk: true)
    flush()
  }

  func checkPreface() {
    guard !isClosing else { return }
    if http2.isAwaitingPreface {
      context?.close(promise: nil)
    } else if hasReceivedMessage {
      checkKeepalive()
    } else {
      scheduleFirstCallCheck(after: limits.firstCallTimeout - limits.prefaceTimeout)
    }
  }

  private func scheduleFirstCallCheck(after delay: TimeAmount) {
    timer = eventLoop.assumeIsolated().scheduleTask(in: delay) { [self] in
      if hasReceivedMessage {
        checkKeepalive()
      } else if http2.streams.count == 0 {
        beginShutdown()
      } else {
        // A client may open a watch stream long before its first watch.
        scheduleFirstCallCheck(after: limits.firstCallTimeout)
      }
    }
  }

  private func scheduleKeepalive(after delay: TimeAmount) {
    timer = eventLoop.assumeIsolated().scheduleTask(in: delay) { self.checkKeepalive() }
  }

  /// Closes a connection that did not respond to a keepalive PING, pings a silent one.
  private func checkKeepalive() {
    guard !isClosing else { return }
    let silence = NIODeadline.now() - lastHeard
    if silence < limits.keepaliveInterval {
      scheduleKeepalive(after: limits.keepaliveInterval - silence)
    } else if silence < limits.keepaliveInterval + limits.keepaliveTimeout {
      http2.ping(0)
      scheduleFlush()
      scheduleKeepalive(after: limits.keepaliveInterval + limits.keepaliveTimeout - silence)
    } else {
      end(.init(.unavailable, "keepalive"))
      context?.close(promise: nil)
    }
  }
}
