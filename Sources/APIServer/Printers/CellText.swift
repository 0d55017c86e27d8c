internal import KubeObject
internal import Primitives
internal import ValidationCore

/// The texts that several kinds' cells share.
enum CellText {
  /// The age of a moment written in an object; "<unknown>" where none is written.
  static func since(_ value: JSONValue?, now: Timestamp) -> String {
    guard let text = value?.string, let moment = Timestamp(rfc3339: text) else { return "<unknown>" }
    return HumanDuration.text(from: moment, to: now)
  }

  static func age(_ object: JSONValue, now: Timestamp) -> JSONValue {
    .string(since(object.optionalValue(at: "metadata", "creationTimestamp"), now: now))
  }

  /// A label selector's text, "<none>" for one that selects all, and for none at all.
  static func selector(_ selector: JSONValue) -> String {
    let text = SelectorText.selector(selector)
    return text.isEmpty ? "<none>" : text
  }

  /// The names and images of a pod template's containers.
  static func containers(_ podSpec: JSONValue) -> [JSONValue] {
    let containers = podSpec.array(at: "containers")
    return [
      .string(containers.map { $0.string(at: "name") }.commaJoined()),
      .string(containers.map { $0.string(at: "image") }.commaJoined()),
    ]
  }

  /// A list cut to its first three, and how many more there are.
  static func firstThree(_ list: [String], none: String) -> String {
    if list.isEmpty { return none }
    let shown = list.prefix(3).commaJoined()
    return list.count > 3 ? "\(shown) + \(list.count - 3) more..." : shown
  }

  static func truth(_ value: Bool?) -> String {
    guard let value else { return "<unset>" }
    return value ? "True" : "False"
  }

  /// A quantity as Go prints it; "0" for one that isn't there.
  static func quantity(_ value: JSONValue?) -> String {
    guard let value, !value.isNull else { return "0" }
    if let text = value.string { return Quantity(text)?.canonical ?? text }
    return value.text
  }

  /// An integer or percentage as it is written; nil where there is none.
  static func intOrString(_ value: JSONValue?) -> String? {
    guard let value, !value.isNull else { return nil }
    return value.string ?? value.text
  }

  static func accessModes(_ modes: [String]) -> String {
    let short = [
      ("ReadWriteOnce", "RWO"), ("ReadOnlyMany", "ROX"), ("ReadWriteMany", "RWX"),
      ("ReadWriteOncePod", "RWOP"),
    ]
    return short.filter { modes.contains($0.0) }.map(\.1).commaJoined()
  }

  /// "[::1]:80" and "10.0.0.1:80".
  static func hostPort(_ host: String, _ port: Int64) -> String {
    HostText.joined(host, port: port)
  }
}
