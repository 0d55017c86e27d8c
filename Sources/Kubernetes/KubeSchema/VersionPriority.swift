/// Which of two versions clients prefer: finished ones before betas before alphas, higher numbers first, and
/// names of another form last, by their letters.
package struct VersionPriority: Comparable, Sendable {
  private enum Stage: Int { case other, alpha, beta, stable }
  private let stage: Stage
  private let major: Int
  private let minor: Int
  private let text: String

  package var isFinished: Bool { stage == .stable }
  package var isBeta: Bool { stage == .beta }

  package init(_ version: String) {
    text = version
    var rest = version.utf8[...]
    func number() -> Int? {
      let digits = rest.prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
      rest = rest.dropFirst(digits.count)
      return Int(String(decoding: digits, as: UTF8.self))
    }
    guard rest.popFirst() == UInt8(ascii: "v"), let major = number(), major > 0 else {
      (stage, self.major, minor) = (.other, 0, 0)
      return
    }
    if rest.isEmpty {
      (stage, self.major, minor) = (.stable, major, 0)
      return
    }
    for (name, stage) in [("alpha", Stage.alpha), ("beta", Stage.beta)] where rest.starts(with: name.utf8) {
      rest = rest.dropFirst(name.utf8.count)
      if let minor = number(), minor > 0, rest.isEmpty {
        (self.stage, self.major, self.minor) = (stage, major, minor)
        return
      }
    }
    (stage, self.major, minor) = (.other, 0, 0)
  }

  package static func == (one: Self, other: Self) -> Bool { one.text.utf8.elementsEqual(other.text.utf8) }

  package static func < (one: Self, other: Self) -> Bool {
    if (one.stage.rawValue, one.major, one.minor) != (other.stage.rawValue, other.major, other.minor) {
      return (one.stage.rawValue, one.major, one.minor) < (other.stage.rawValue, other.major, other.minor)
    }
    return other.text.utf8.lexicographicallyPrecedes(one.text.utf8)
  }
}
