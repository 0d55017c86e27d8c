extension EtcdInvocation {
  /// The text of `--help`.
  package static var usage: String {
    let rows = Flag.allCases.map { flag in
      let form = "  --\(flag.rawValue)" + (flag.row.kind == .boolean ? "" : " <\(flag.row.kind)>")
      return form + String(repeating: " ", count: max(1, 46 - form.count)) + flag.row.help
    }
    var ignored = [" "]
    for name in IgnoredFlags.kinds.filter({ $0.value != .obsolete }).keys.sorted() {
      if ignored[ignored.count - 1].count + name.count > 100 { ignored.append(" ") }
      ignored[ignored.count - 1] += " --\(name)"
    }
    return """
      OVERVIEW: Run one member with the flags, variables or configuration file of etcd 3.4 to 3.7.

      The executable does the same if it is named etcd. Each flag can be given as a variable instead, such as
      ETCD_DATA_DIR for --data-dir, and with the prefix experimental-. Defaults are in parentheses.

      USAGE: tern etcd [<flag> ...]

      OPTIONS:
      \(rows.joined(separator: "\n"))

      ACCEPTED WITH A WARNING, AND IGNORED:
      \(ignored.joined(separator: "\n"))
      """
  }
}
