internal import FailureDetection
package import NIOCore
internal import Netlink
internal import Synchronization

/// Ending connections without failing a request.
///
/// The server is asked to do that, by a `DrainNotice`. Where it does not respond, as kube-apiserver, the balancer
/// closes the connection when `ConnectionActivity` guesses that it is idle.
extension LoadBalancer {
  /// A client repeats its SYN after 1, 3 and 7 s. It is served the second time, unless a request is that slow.
  private static let handoverTimeout = (
    idle: TimeAmount.milliseconds(2500), busy: TimeAmount.milliseconds(6500)
  )
  private static let roundPause = Duration.milliseconds(50)
  /// A server that has responded to pings may only stall, so it gets longer. A guess must still have time to end
  /// a connection before `handoverTimeout`, because a new firewall rule or release 0.3.0 looks the same.
  private static let delayBeforeGuessing = (
    unknown: TimeAmount.milliseconds(200), pinged: TimeAmount.milliseconds(1500)
  )
  /// They must fit into the receive buffer of the server's socket, beside the pings.
  private static let noticesPerBurst = 32

  /// Prepares the handover of a floating address. New clients of `socket` get no response, so they try again and
  /// reach the next holder. Returns when no connection is left, or after `handoverTimeout`.
  ///
  /// A client on this machine has the floating address as its source, and cannot try again once that is gone. With
  /// `servesOwnMachine` it is served to the end.
  package func drain(_ socket: any Channel, servesOwnMachine: Bool = false) async {
    // The byte has TCP's flags: SYN alone, or with the two that ask for ECN (RFC 3168, section 6.1.1).
    let ignoring: [SocketFilter.Instruction] = [
      .loadByte(at: 13), .skip(1, unless: 0x02), .drop, .skip(1, unless: 0xC2), .drop, .accept,
    ]
    let filter = (servesOwnMachine ? Self.acceptingOwnMachine(socket.localAddress) : []) + ignoring
    _ = try? await socket.eventLoop.submit {
      try socket.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) {
        SocketFilter.attach(filter, to: $0)
      }
    }.get()
    let start = NIODeadline.now()
    // The first round lets handshakes end that began before the filter.
    await drain(server: nil) { isBusy in
      .now() < start + (isBusy ? Self.handoverTimeout.busy : Self.handoverTimeout.idle)
        && state.withLock { !$0.clients.isEmpty }
    }
  }

  /// The beginning of a filter, which accepts a packet whose source is its destination.
  private static func acceptingOwnMachine(_ address: SocketAddress?) -> [SocketFilter.Instruction] {
    // `SKF_NET_OFF`, where the IP header begins. Of an IPv6 address, the last word is compared.
    let header = UInt32(bitPattern: -0x10_0000)
    let (source, destination): (UInt32, UInt32) = address?.protocol == .inet6 ? (20, 36) : (12, 16)
    return [
      .loadWord(at: header + source), .copyToIndex, .loadWord(at: header + destination), .skipUnlessIndex(1),
      .accept,
    ]
  }

  /// The connections to one server, or to all, each with its `delayBeforeGuessing`.
  private func upstreams(of server: Int?) -> [(ObjectIdentifier, Upstream, delay: TimeAmount)] {
    state.withLock { $0.connections }.filter { $0.key == server ?? $0.key }.flatMap { index, upstreams in
      let isPinged =
        state.withLock { $0.monitor(of: index) }.flatMap { $0.monitor.timeout(of: $0.peer) } != nil
      let delay = isPinged ? Self.delayBeforeGuessing.pinged : Self.delayBeforeGuessing.unknown
      return upstreams.map { ($0.key, $0.value, delay) }
    }
  }

  /// Drains the connections of one server, or of all. `continues` is asked after each round, and is told whether a
  /// request is known to wait for its response.
  func drain(server: Int?, while continues: (_ isBusy: Bool) -> Bool) async {
    let notifier = DrainNotifier()
    var firstNotices: [ObjectIdentifier: NIODeadline] = [:]
    var isBusy = false
    repeat {
      let open = upstreams(of: server)
      let earlier = exchange(&firstNotices, with: [:])
      isBusy = false
      for (key, upstream, delay) in open {
        guard case .established(let client, let token) = upstream.stage else { continue }
        let response = upstream.channel.remoteAddress.flatMap { address in
          token.flatMap { notifier.send($0, to: address) }
        }
        isBusy = isBusy || response == .busy
        let firstNotice = earlier[key] ?? .now()
        firstNotices[key] = firstNotice
        if .now() >= firstNotice + delay {
          client.pipeline.fireUserInboundEventTriggered(
            response == nil ? RelayHandler.Drain.byGuess : .byServer)
        }
        if firstNotices.count.isMultiple(of: Self.noticesPerBurst) {
          try? await Task.sleep(for: .milliseconds(2))
        }
      }
      try? await Task.sleep(for: Self.roundPause)
    } while continues(isBusy) && !Task.isCancelled
    // A server that has recovered keeps what is left.
    guard let server else { return }
    for upstream in state.withLock({ $0.connections[server, default: [:]].values }) {
      guard case .established(let client, _) = upstream.stage else { continue }
      client.pipeline.fireUserInboundEventTriggered(RelayHandler.Drain.byServer)
    }
  }
}
