/// Takes the known keys out of one table and reports the rest. Issues gather in `findings`, so that one run
/// of the program shows them all.
struct TableReader {
  let path: String
  private let values: [String: Document.Value]
  private var known: Set<String> = []

  init(_ values: [String: Document.Value], at path: String) {
    self.values = values
    self.path = path
  }

  func path(of key: String) -> String { path.isEmpty ? key : path + "." + key }

  mutating func value(_ key: String) -> Document.Value? {
    known.insert(key)
    return values[key]
  }

  mutating func string(_ key: String, _ findings: inout Findings) -> String? {
    guard let value = value(key) else { return nil }
    guard case .string(let text) = value else {
      findings.add(
        .wrongType, path(of: key), "is of type \(value.typeName) and must be a string",
        "Put it in quotes, as \(key) = \"…\".")
      return nil
    }
    return text
  }

  /// One string, or a list of them. An empty list is an error: it could mean "none" as well as "any".
  mutating func strings(_ key: String, _ findings: inout Findings) -> [String] {
    guard case .array(let elements)? = value(key) else { return string(key, &findings).map { [$0] } ?? [] }
    let texts = elements.compactMap { if case .string(let text) = $0 { text } else { nil } }
    if texts.isEmpty || texts.count < elements.count {
      findings.add(
        .wrongType, path(of: key), "must be a list of one or more strings",
        "Write it as \(key) = [\"…\", \"…\"].")
    }
    return texts
  }

  /// Like `strings(_:_:).first`, but reports nothing.
  func firstString(of key: String) -> String? {
    var value = values[key]
    if case .array(let elements)? = value { value = elements.first }
    if case .string(let text)? = value { return text }
    return nil
  }

  mutating func boolean(_ key: String, _ findings: inout Findings) -> Bool? {
    guard let value = value(key) else { return nil }
    guard case .boolean(let isOn) = value else {
      findings.add(
        .wrongType, path(of: key), "is of type \(value.typeName) and must be true or false",
        "Write it without quotes, as \(key) = false.")
      return nil
    }
    return isOn
  }

  mutating func table(_ key: String, _ findings: inout Findings) -> TableReader? {
    guard let value = value(key) else { return nil }
    guard case .table(let values) = value else {
      findings.add(
        .wrongType, path(of: key), "is of type \(value.typeName) and must be a section",
        "Write it as [\(path(of: key))] with its keys on the lines below.")
      return nil
    }
    return TableReader(values, at: path(of: key))
  }

  /// A section that is missing reads as an empty one.
  mutating func section(_ key: String, _ findings: inout Findings) -> TableReader {
    table(key, &findings) ?? TableReader([:], at: path(of: key))
  }

  func requireTogether(_ one: String, _ other: String, _ findings: inout Findings) {
    for (given, missing) in [(one, other), (other, one)] where values[given] != nil && values[missing] == nil
    {
      findings.add(.missingKey, path(of: missing), "is missing", "Add it, or remove \(given).")
    }
  }

  /// What stands in the table and was never asked for. Called once, when all known keys have been.
  func reportUnknownKeys(_ findings: inout Findings) {
    for key in values.keys where !known.contains(key) {
      let remedy =
        Suggestion.nearest(to: key, among: known.sorted()).map { "Did you mean '\($0)'?" }
        ?? "Remove it; the valid keys here are: \(known.sorted().joined(separator: ", "))."
      findings.add(.unknownKey, path(of: key), "is not a known key", remedy)
    }
  }
}

/// The issues found so far and the lines they stand on.
struct Findings {
  private(set) var issues: [ConfigurationIssue] = []
  let lines: LineIndex

  init(lines: LineIndex) {
    self.lines = lines
  }

  mutating func add(
    _ kind: ConfigurationIssue.Kind, _ key: String, _ problem: String, _ remedy: String
  ) {
    issues.append(
      ConfigurationIssue(kind: kind, line: lines[key], key: key, problem: problem, remedy: remedy))
  }
}
