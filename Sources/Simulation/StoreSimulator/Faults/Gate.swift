/// A place where a fault can hold work or bytes back. Nothing is lost, and the order stays.
final class Gate {
  private var holds = 0
  private var waiting: [() -> Void] = []

  var isHeld: Bool { holds > 0 }

  func hold() {
    holds += 1
  }

  func release() {
    holds -= 1
    guard holds == 0 else { return }
    for action in exchange(&waiting, with: []) { action() }
  }

  /// Runs `action` now, or when the last hold ends. It must not retain a member, which may die meanwhile.
  func pass(_ action: @escaping () -> Void) {
    if holds > 0 { waiting.append(action) } else { action() }
  }
}
