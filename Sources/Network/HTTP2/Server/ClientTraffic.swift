internal import Synchronization

/// The bytes that a server's HTTP/2 connections have carried, with their framing and without that of TLS.
package final class ClientTraffic: Sendable {
  let received = Atomic(0)
  let sent = Atomic(0)

  package init() {}

  package var receivedBytes: Int { received.load(ordering: .relaxed) }
  package var sentBytes: Int { sent.load(ordering: .relaxed) }
}
