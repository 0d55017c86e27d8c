@testable import KubeletServer

extension FuzzTarget {
  /// A container's log file, whole and cut at the place that the first byte names. The second chooses options.
  static let containerLog = FuzzTarget(name: "container-log", maxBytes: 2048) { input in
    var script = Script(input)
    let (cut, choices, bytes) = (Int(script.byte()), script.byte(), script.all())
    let options = LogOptions(
      hasTimestamps: choices & 1 != 0, limitBytes: choices & 2 != 0 ? Int(choices) : nil,
      stream: choices & 4 != 0 ? "stderr" : nil)
    var (whole, inPieces) = (LogFormatter(options), LogFormatter(options))
    let output = whole.format(bytes)
    let pieces = inPieces.format(Array(bytes.prefix(cut))) + inPieces.format(Array(bytes.dropFirst(cut)))
    try checkEqual(pieces, output, "a log that is read in pieces")
    try check(output.count <= options.limitBytes ?? .max, "limitBytes is exceeded")
  } seeds: {
    let log = "2026-01-02T03:04:05.6Z stdout P par\n2026-01-02T03:04:05.678Z stderr F tial\nbroken\n"
    return [("records", [40, 1] + Array(log.utf8))]
  }
}
