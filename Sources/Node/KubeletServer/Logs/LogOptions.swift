internal import HTTP
internal import KubeObject

/// `v1.PodLogOptions`, from the query of `/containerLogs`.
struct LogOptions: Equatable, Sendable {
  var follows = false
  var isPrevious = false
  var hasTimestamps = false
  var since: Timestamp?
  var tailLines: Int?
  var limitBytes: Int?
  /// "stdout" or "stderr"; nil for both.
  var stream: String?
}

extension LogOptions {
  /// Throws 400 for a value that can't be parsed, and 422 for one that is not allowed.
  init(_ query: QueryItems, now: Timestamp) throws(RequestFailure) {
    func flag(_ name: String) -> Bool { query[name].map { $0 != "0" && $0.lowercased() != "false" } ?? false }
    func number(_ name: String, atLeast least: Int) throws(RequestFailure) -> Int? {
      guard let text = query[name] else { return nil }
      guard let value = Int(text) else { throw RequestFailure(400, "\(name) must be an integer") }
      guard value >= least else { throw RequestFailure(422, "\(name) must be at least \(least)") }
      return value
    }
    self.init(follows: flag("follow"), isPrevious: flag("previous"), hasTimestamps: flag("timestamps"))
    // `tail` is the older name, which also takes "all".
    let tail = (query["tail"] ?? "").isEmpty ? "tailLines" : "tail"
    if query["tail"] != "all" { tailLines = try number(tail, atLeast: 0) }
    limitBytes = try number("limitBytes", atLeast: 1)
    since = try number("sinceSeconds", atLeast: 1).map { now.adding(seconds: -Int64($0)) }
    if let text = query["sinceTime"], !text.isEmpty {
      guard let time = Timestamp(rfc3339: text) else {
        throw RequestFailure(400, "sinceTime must be a time in RFC 3339 format")
      }
      guard since == nil else {
        throw RequestFailure(422, "at most one of sinceTime and sinceSeconds may be given")
      }
      since = time
    }
    switch query["stream"] ?? "All" {
    case "All": break
    case "Stdout": stream = "stdout"
    case "Stderr": stream = "stderr"
    default: throw RequestFailure(422, "stream must be All, Stdout or Stderr")
    }
    guard stream == nil || tailLines == nil else {
      throw RequestFailure(422, "tailLines can only be given with the stream All")
    }
  }
}
