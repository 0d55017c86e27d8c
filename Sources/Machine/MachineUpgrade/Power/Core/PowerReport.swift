internal import KubeObject

/// What a machine says of its boot, as JSON in the annotation `PowerKey.report`.
package struct PowerReport: Sendable, Equatable {
  /// What has become of a request.
  package enum Progress: String, Sendable {
    case rebooting
    /// It stops its pods, or waits for its turn to do so.
    case stopping
    /// It needs the API no longer, and switches itself off.
    case stopped
  }

  package var boot: String
  /// The report request for which the ticket was issued. Both are empty before the first.
  package var response = ""
  package var ticket = ""
  package var progress: Progress?
  /// Why the machine might not return from a reboot.
  package var obstacle: String?
  /// Why the last request could not be carried out. The next report request clears it.
  package var failure: String?

  package init(boot: String) { self.boot = boot }

  init?(_ text: String) {
    guard text.utf8.count <= 4096, let json = try? JSONValue.parse(Array(text.utf8)) else { return nil }
    // The text comes from a node, and goes to an administrator's terminal.
    func read(_ key: String) -> String? {
      json[key]?.string.map { String(decoding: $0.utf8.filter { (0x20..<0x7F).contains($0) }, as: UTF8.self) }
    }
    guard let boot = read("boot"), !boot.isEmpty else { return nil }
    (self.boot, response, ticket) = (boot, read("response") ?? "", read("ticket") ?? "")
    progress = read("progress").flatMap(Progress.init)
    (obstacle, failure) = (read("obstacle"), read("failure"))
  }

  package var text: String {
    let fields: KeyValuePairs<String, String?> = [
      "boot": boot, "response": response, "ticket": ticket, "progress": progress?.rawValue,
      "obstacle": obstacle, "failure": failure,
    ]
    var json: JSONValue = [:]
    for case (let key, let value?) in fields where !value.isEmpty {
      json[key] = .string(String(value.prefix(300)))
    }
    return String(decoding: json.encoded(), as: UTF8.self)
  }
}
