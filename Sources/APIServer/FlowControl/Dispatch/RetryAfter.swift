/// The Retry-After of a priority level. It grows while the level keeps rejecting requests, as in kube-apiserver.
struct RetryAfter {
  private(set) var seconds = 1
  private var overloadedSeconds = 0

  mutating func recordSecond(hadRejections: Bool) {
    overloadedSeconds = hadRejections ? overloadedSeconds + 1 : 0
    if !hadRejections {
      seconds = max(seconds - 1, 1)
    } else if overloadedSeconds >= 3 * seconds {
      seconds = min(seconds * 2, 32)
      overloadedSeconds = 0
    }
  }
}
