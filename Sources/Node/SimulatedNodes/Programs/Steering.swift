internal import KubeObject
internal import KubeTypes

/// The annotations by which a user steers the regular containers of a simulated pod. A value that cannot be
/// parsed counts as absent.
struct Steering: Equatable, Sendable {
  private static let prefix = "simulated.tern.dev/"

  /// The containers exit after this long.
  var runTime: Duration?
  var exitCode: Int?
  var isReady = true
  var readyAfter = Duration.zero
  /// For how long they go on after they are told to stop.
  var stopTime = Duration.zero

  init() {}

  init(_ pod: Pod) {
    let annotations = pod.annotations
    guard !annotations.isEmpty else { return }
    func duration(_ name: String) -> Duration? {
      annotations[Self.prefix + name].flatMap { GoDuration.parse($0) ?? GoDuration.parse($0 + "s") }
        .map { .nanoseconds(min(max($0, 0), 1_000_000_000_000_000_000)) }
    }
    runTime = duration("run-time")
    exitCode = annotations[Self.prefix + "exit-code"].flatMap { UInt8($0) }.map(Int.init)
    isReady = annotations[Self.prefix + "ready"] != "false"
    readyAfter = duration("ready-after") ?? .zero
    stopTime = duration("stop-time") ?? .zero
  }
}
