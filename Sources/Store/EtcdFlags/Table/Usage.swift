import Primitives

extension EtcdInvocation {
  /// The text of `--help`.
  package static var usage: String {
    let rows = Flag.allCases.map { flag in
      "  --\(flag.rawValue)" + (flag.row.kind == .boolean ? "" : " <\(flag.row.kind)>") + "\n"
        + filled(flag.row.help, indent: "      ")
    }
    let ignored = IgnoredFlags.kinds.filter { $0.value != .obsolete }.keys.sorted().map { "--\($0)" }
    return """
      OVERVIEW: Run one member with the flags, variables or configuration file of etcd
      3.4 to 3.7.

      The executable does the same if it is named etcd. Each flag can be given as a
      variable instead, such as ETCD_DATA_DIR for --data-dir, and with the prefix
      experimental-. Defaults are in parentheses.

      USAGE: tern etcd [<flag> ...]

      OPTIONS:
      \(rows.joined(separator: "\n"))

      ACCEPTED WITH A WARNING, AND IGNORED:
      \(filled(ignored.joined(separator: " "), indent: "  "))
      """
  }

  private static func filled(_ text: String, indent: String) -> String {
    WordWrap.lines(text, width: 80, indent: indent).joined(separator: "\n")
  }
}
