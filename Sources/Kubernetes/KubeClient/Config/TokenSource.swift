internal import Synchronization

/// The bearer token of a client: one that stands, or a file's, which is read again each minute.
package final class TokenSource: Sendable {
  private struct State {
    var text: String
    var readAt: ContinuousClock.Instant?
  }

  private static let period = Duration.seconds(60)

  private let path: String?
  private let state: Mutex<State>

  package init(_ token: KubeConfig.Token) {
    switch token {
    case .text(let text):
      path = nil
      state = Mutex(State(text: text))
    case .file(let path, let fallback):
      self.path = path
      state = Mutex(State(text: fallback))
    }
  }

  package func current(_ now: ContinuousClock.Instant = .now) -> String {
    state.withLock { state in
      if let path, state.readAt.map({ now - $0 >= Self.period }) ?? true { Self.read(path, now, &state) }
      return state.text
    }
  }

  /// After a server refused `used`: another token, where the file holds one by now.
  func renewed(after used: String, _ now: ContinuousClock.Instant = .now) -> String? {
    guard let path else { return nil }
    return state.withLock { state in
      if state.text == used { Self.read(path, now, &state) }
      return state.text == used ? nil : state.text
    }
  }

  /// A file that can't be read leaves the token that was there.
  private static func read(_ path: String, _ now: ContinuousClock.Instant, _ state: inout State) {
    state.readAt = now
    guard let bytes = try? FileReading.bytes(path) else { return }
    let text = trimmed(bytes)
    if !text.isEmpty { state.text = text }
  }

  static func trimmed(_ bytes: [UInt8]) -> String {
    func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }
    var rest = bytes[...]
    while let last = rest.last, isBlank(last) { rest.removeLast() }
    return String(decoding: rest.drop(while: isBlank), as: UTF8.self)
  }
}
