package import NIOCore

/// Lets a server that cannot do its work send the clients that know other servers there, while it stays reachable for
/// those that want this one.
package protocol ServerRotation: Sendable {
  /// Whether a new connection waits for this server's SETTINGS. gRPC clients send no call before those.
  var delaysHandshakes: Bool { get }
  var longestHandshakeDelay: TimeAmount { get }
  /// Says how to end a call that its handler has finished with a status that `isUnprocessed`.
  func redirection(for headers: Headers, refusal: GRPCStatus, hasResponded: Bool) -> Redirection
}

/// To *drain* a connection is to send GOAWAY. Its client then lets the open calls end, and sends new ones elsewhere.
package enum Redirection: Hashable, Sendable {
  /// Drains the connection and marks the stream as not processed, after which gRPC repeats any call once (RFC 9113 §8.7).
  case refusedStream
  case status(GRPCStatus, drains: Bool)
}

extension ServerConnection {
  private static let handshakePollInterval = TimeAmount.milliseconds(10)
  /// Lets the handlers of the calls that came together refuse them all, and the client act on the first GOAWAY.
  /// gRPC's C core repeats a call in a busy loop until it has dropped the connection, and a few such loops leave
  /// it no thread to do that.
  private static let refusalDelay = TimeAmount.milliseconds(30)

  func delayHandshake(until end: NIODeadline) {
    guard rotation?.delaysHandshakes == true, eventLoop.now < end else { return endHandshakeDelay() }
    handshakeTimer = eventLoop.assumeIsolated().scheduleTask(in: Self.handshakePollInterval) {
      self.delayHandshake(until: end)
    }
  }

  func endHandshakeDelay() {
    guard let timer = handshakeTimer.take() else { return }
    timer.cancel()
    if !isClosing { scheduleFlush() }
  }

  /// Returns the status to end the call with, or nil if its stream is refused. GOAWAY goes first, so that the client does
  /// not pick this connection for its next attempt.
  func sendElsewhere(_ call: ServerStream, _ status: GRPCStatus) -> GRPCStatus? {
    switch rotation?.redirection(for: call.headers, refusal: status, hasResponded: call.hasSentHead) {
    case nil: return status
    case .status(let status, let drains):
      if drains { beginShutdown() }
      return status
    case .refusedStream:
      precondition(!call.hasSentHead, "a call that has a response cannot be refused")
      http2.goAway(last: http2.lastProcessedStream, reason: status.message)
      if refusedCalls.isEmpty {
        _ = eventLoop.assumeIsolated().scheduleTask(in: Self.refusalDelay) {
          self.announceRefusals(reason: status.message)
        }
      }
      refusedCalls.append(call)
      return nil
    }
  }

  /// RFC 9113 has two ways to say that a stream was not processed. grpc-go knows both, but gRPC's C core, as in grpcio,
  /// repeats only the streams above the number in a GOAWAY. So that number is lowered past the newest streams if they
  /// were all refused. With 1 and 5 served, and 3, 7 and 9 refused, it is 5, and 3 gets only REFUSED_STREAM.
  private func announceRefusals(reason: String) {
    let calls = exchange(&refusedCalls, with: []).sorted { $0.id > $1.id }
    guard !isClosing else { return }
    var last = http2.lastProcessedStream
    for call in calls where call.id == last { last = max(last, 2) - 2 }
    http2.goAway(last: last, reason: reason)
    for call in calls where http2.streams.isOpen(call.slot, call.id) {
      http2.reset(call.slot, .refusedStream)
    }
    flush()
  }
}
