internal import Timing

/// How long the kubelet waits before it repeats something that has failed.
extension Backoff {
  /// Restarts of a container follow upstream's CrashLoopBackOff.
  static let restart = Backoff(initial: .seconds(10), maximum: .seconds(300))
  /// Pulls of an image follow upstream's ImagePullBackOff.
  static let imagePull = Backoff(initial: .seconds(10), maximum: .seconds(300))
  static let containerCreation = Backoff(initial: .seconds(1), maximum: .seconds(10))
  static let sandbox = Backoff(initial: .seconds(1), maximum: .seconds(16))
  static let volumes = Backoff(initial: .milliseconds(500), maximum: .seconds(16))
  static let request = Backoff(initial: .milliseconds(250), maximum: .seconds(4))
}
