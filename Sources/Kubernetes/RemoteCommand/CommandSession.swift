internal import HTTP

/// Runs `exec` or `attach` between a WebSocket v5 client and a SPDY server.
///
/// Each direction reads only when its last write has found room, and neither waits for the other.
struct CommandSession: Sendable {
  let client: WebSocketConnection
  let server: WebTunnel
  let options: StreamOptions

  func run() async throws {
    var encoder = SPDYEncoder()
    var streams: [StreamChannel: UInt32] = [:]
    var frames: [UInt8] = []
    for channel in options.channels {
      let opened = encoder.open(headers: [("streamtype", channel.streamType)])
      streams[channel] = opened.stream
      frames += opened.bytes
    }
    // A server that is gone shows when its output is read.
    try? await server.write(frames)
    // An empty message on the first output channel tells clients that the session is open.
    let first: StreamChannel = options.stdout ? .stdout : options.stderr ? .stderr : .error
    try await client.send([.binary([first.rawValue])])

    let (pings, echo) = AsyncStream.makeStream(of: UInt32.self, bufferingPolicy: .bufferingNewest(1))
    let (ready, setReady) = AsyncStream.makeStream(of: Never.self)
    try await withThrowingTaskGroup(of: Void.self) { [streams] group in
      group.addTask { try await copyOutput(OutputTranslator(streams: streams), setReady, echo) }
      group.addTask {
        for await _ in ready {}
        try await copyInput(InputTranslator(streams: streams), echo)
      }
      group.addTask { for await id in pings { try? await server.write(SPDYEncoder.ping(id: id)) } }
      defer { group.cancelAll() }
      try await group.next()
    }
  }

  /// Returns when the client has closed.
  private func copyInput(_ translator: InputTranslator, _ pings: AsyncStream<UInt32>.Continuation)
    async throws
  {
    var translator = translator
    // The client's pings also keep the server's connection from being closed as idle.
    try await client.receive {
      pings.yield(1)
    } onData: { fragments in
      let frames = try translator.translate(fragments)
      // A command may exit without reading its input, and its output and status must still arrive.
      if !frames.isEmpty { try? await server.write(frames) }
    }
  }

  /// Returns when the client has the status.
  private func copyOutput(
    _ translator: OutputTranslator, _ ready: AsyncStream<Never>.Continuation,
    _ pings: AsyncStream<UInt32>.Continuation
  ) async throws {
    var translator = translator
    var wasReady = false
    while !translator.isFinished, let bytes = try? await server.read(),
      let output = try? translator.translate(bytes)
    {
      if translator.isReady, !wasReady { ready.finish() }
      wasReady = translator.isReady
      if let id = output.ping { pings.yield(id) }
      if !output.messages.isEmpty { try await client.send(output.messages.map { .binary($0) }) }
    }
    try Task.checkCancellation()
    try await client.send([.binary(translator.statusMessage)])
  }
}
