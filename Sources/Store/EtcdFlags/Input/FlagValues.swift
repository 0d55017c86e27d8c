/// The flags that were given, from whichever source.
///
/// Invariant: each is known, is stored under its present name, and has a value of its kind.
struct FlagValues {
  private var values: [String: (text: String, origin: String)] = [:]
  /// Variables and keys that mean nothing to etcd either, which only warns of them or skips them.
  var unknown: [String] = []
  var warnings: [String] = []

  init() {}

  /// A later value replaces an earlier one.
  mutating func set(
    _ flag: (name: String, kind: FlagKind), to text: String, origin: String
  ) throws(EtcdFlagError) {
    guard text.utf8.count <= 1 << 16 else { throw EtcdFlagError(origin, "the value is longer than 64 KiB.") }
    if let expected = flag.kind.expectation(unmetBy: text) {
      throw EtcdFlagError(origin, "'\(text)' is not valid. Write \(expected).")
    }
    values[flag.name] = (text, origin)
  }

  func origin(ofName name: String) -> String? { values[name]?.origin }
  func origin(of flag: Flag) -> String { origin(ofName: flag.rawValue) ?? "--\(flag.rawValue)" }

  func origins(except flag: Flag) -> [String] {
    values.filter { $0.key != flag.rawValue }.map(\.value.origin).sorted()
  }

  /// Where the flags without an effect were given.
  var ignored: [String] {
    values.filter { Flag(rawValue: $0.key) == nil && !$0.value.text.isEmpty }.map(\.value.origin).sorted()
  }

  func error(_ flag: Flag, _ problem: String) -> EtcdFlagError { EtcdFlagError(origin(of: flag), problem) }

  /// An empty value counts as none.
  func text(named name: String) -> String? { values[name].flatMap { $0.text.isEmpty ? nil : $0.text } }
  func text(_ flag: Flag) -> String? { text(named: flag.rawValue) }
  func boolean(_ flag: Flag) -> Bool? { text(flag).flatMap(FlagKind.boolean) }
  func integer(_ flag: Flag) -> Int? { text(flag).flatMap(FlagKind.integer) }
  func list(_ flag: Flag) -> [String] { Self.items(of: text(flag) ?? "") }

  /// Zero, with which etcd asks for the default, is nil.
  func duration(_ flag: Flag) -> Duration? {
    text(flag).flatMap(FlagKind.duration).flatMap { $0 > .zero ? $0 : nil }
  }

  func choice<Value>(_ flag: Flag, _ choices: KeyValuePairs<String, Value>) throws(EtcdFlagError) -> Value? {
    guard let text = text(flag) else { return nil }
    if let choice = choices.first(where: { $0.key.lowercased() == text.lowercased() }) { return choice.value }
    throw error(flag, "'\(text)' is not valid. Choose one of \(choices.map(\.key).joined(separator: ", ")).")
  }

  static func items(of text: String) -> [String] {
    text.split(separator: ",").map(trimmed).filter { !$0.isEmpty }
  }

  /// Splits `key=value` at the first `=`.
  static func pair(_ text: some StringProtocol) -> (key: String, value: String)? {
    text.firstIndex(of: "=").map { (String(text[..<$0]), String(text[text.index(after: $0)...])) }
  }

  static func trimmed(_ text: some StringProtocol) -> String {
    String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
  }
}
