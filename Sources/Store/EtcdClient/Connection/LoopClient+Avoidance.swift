package import HTTP2
internal import NIOCore

/// A call that can go on at another member.
package protocol MovableCall: AnyObject {
  /// Where it is under way, if it is.
  var location: (endpoint: Int, connection: any ClientConnection)? { get }
  func move()
}

extension LoopClient {
  /// Sends new calls to other members while one of them is connected, and moves the calls that make no progress at
  /// this one. A `reason` of nil ends that.
  package func avoid(_ index: Int, because reason: AvoidanceReason?) {
    balancer.avoid(index, because: reason, at: eventLoop.now)
    reviewAvoidedMembers()
  }

  /// Lets a long-lived call be moved, until it is passed to `forget`. Unary calls are found by their deadlines.
  package func track(_ stream: any MovableCall & PendingCall) {
    streams[ObjectIdentifier(stream)] = stream
  }

  func reviewAvoidedMembers() {
    avoidanceReview.take()?.cancel()
    let avoidances = balancer.avoidances
    guard !isShutDown, avoidances.keys.contains(where: { !connections(to: $0).isEmpty }) else { return }
    avoidanceReview = eventLoop.assumeIsolated().scheduleTask(in: Avoidance.period) { [weak self] in
      self?.reviewAvoidedMembers()
    }
    guard balancer.hasPreferred else { return }
    let now = eventLoop.now
    let unary = deadlines.holders.compactMap { $0 as? UnaryCall }
    for call in unary + Array(streams.values) {
      guard let (index, connection) = call.location, let avoidance = avoidances[index] else { continue }
      if avoidance.movesCalls(lastHeard: connection.lastHeard, at: now) { call.move() }
    }
    for (index, avoidance) in avoidances {
      let open = connections(to: index)
      guard let lastHeard = open.map(\.lastHeard).max() else { continue }
      let bytes = unary.filter { $0.location?.endpoint == index }.reduce(0) { $0 + $1.message.readableBytes }
      let hasCalls = open.contains { $0.openCalls > 0 }
      if avoidance.cuts(lastHeard: lastHeard, hasCalls: hasCalls, requestBytes: bytes, at: now) {
        abandon(index)
      }
    }
  }
}
