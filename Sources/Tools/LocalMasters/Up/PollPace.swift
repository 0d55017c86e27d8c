/// How long `tern up` pauses between two looks at a server. Each stage of a start waits for a look at the one before,
/// so they are frequent until the server is ready. One that does not get ready soon is polled as usual.
package struct PollPace: Sendable {
  private static let whileStarting = Duration.milliseconds(40)

  private let startingUntil = ContinuousClock.now + .seconds(10)

  var pauseWhileStarting: Duration? { ContinuousClock.now < startingUntil ? Self.whileStarting : nil }

  package func pause(usual: Duration, isReady: Bool) -> Duration {
    isReady ? usual : pauseWhileStarting ?? usual
  }
}
