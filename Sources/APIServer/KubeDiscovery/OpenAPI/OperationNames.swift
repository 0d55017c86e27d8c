/// The names of a version's operations, from which generators of clients make methods:
/// `readCoreV1NamespacedPod`.
struct OperationNames {
  let tag: String
  private let middle: String

  init(group: String, version: String) {
    var name = group.isEmpty ? "core"[...] : group[...]
    if name.hasSuffix(".k8s.io") { name = name.dropLast(7) }
    middle = Self.joined(name, capital: true) + Self.joined(version[...], capital: true)
    tag =
      Self.joined(name, capital: false)
      + (version.isEmpty ? "" : "_" + Self.joined(version[...], capital: false))
  }

  /// Of what belongs to no group.
  init(tag: String) {
    self.tag = tag
    middle = ""
  }

  func callAsFunction(_ verb: String, _ rest: String) -> String { verb + middle + rest }

  /// `apiserver.v1` becomes `apiserverV1`.
  private static func joined(_ text: Substring, capital: Bool) -> String {
    var result = ""
    var isCapital = capital
    for letter in text {
      guard letter.isASCII, letter.isLetter || letter.isNumber || letter == "_" else {
        isCapital = true
        continue
      }
      result += isCapital ? letter.uppercased() : String(letter)
      isCapital = false
    }
    return result
  }

  /// `status` becomes `Status`.
  static func title(_ text: String) -> String { text.prefix(1).uppercased() + text.dropFirst() }
}
