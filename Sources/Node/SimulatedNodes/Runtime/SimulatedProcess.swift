internal import KubeTypes
internal import Kubelet

/// The future of a container instance that runs. Times are uptimes.
struct SimulatedProcess: Sendable {
  struct End: Sendable {
    var time: Duration
    var code: Int
  }

  /// The exit code after SIGKILL.
  static let killed = 137
  /// For how long a program runs that is expected to finish, but of which nothing else is known.
  private static let defaultRunTime = Duration.seconds(1)
  /// Even `true` takes a moment.
  private static let shortestRunTime = Duration.milliseconds(100)

  let container: PodContainer
  let startTime: Duration
  /// How the program ends if nobody interferes. Nil if it does not.
  private var ownEnd: End?
  /// It exits with 0 when it is told to stop. Everything else is killed.
  private var isServer = false
  private var stop: End?

  init(
    _ container: PodContainer, startTime: Duration, outcome: ShellInterpreter.Outcome, after elapsed: Duration
  ) {
    self.container = container
    self.startTime = startTime
    switch outcome {
    case .exits(let code):
      ownEnd = End(time: startTime + max(elapsed, Self.shortestRunTime), code: code)
    case .runsForever:
      break
    case .unknown:
      isServer =
        container.restartPolicy == .always || container.role == .ephemeral
        || ImageName(container.spec.image).isServer
      if !isServer { ownEnd = End(time: startTime + elapsed + Self.defaultRunTime, code: 0) }
    }
  }

  func end(_ steering: Steering) -> End? {
    let steering = applicable(steering)
    var end = ownEnd
    if steering.runTime != nil || steering.exitCode != nil {
      let time = steering.runTime.map { startTime + max($0, Self.shortestRunTime) } ?? ownEnd?.time
      end = End(time: time ?? startTime + Self.defaultRunTime, code: steering.exitCode ?? ownEnd?.code ?? 0)
    }
    return [end, stop].compactMap { $0 }.min { $0.time < $1.time }
  }

  /// Nil if it does not become ready.
  func readyTime(_ steering: Steering) -> Duration? {
    let steering = applicable(steering)
    return steering.isReady ? startTime + steering.readyAfter : nil
  }

  mutating func stop(at uptime: Duration, timeout: Duration, _ steering: Steering) {
    let stopTime = applicable(steering).stopTime
    let isClean = isServer && stopTime <= timeout && applicable(steering).runTime == nil
    let end = End(time: uptime + min(stopTime, timeout), code: isClean ? 0 : Self.killed)
    if stop.map({ end.time < $0.time }) ?? true { stop = end }
  }

  private func applicable(_ steering: Steering) -> Steering {
    container.role == .regular ? steering : Steering()
  }
}
