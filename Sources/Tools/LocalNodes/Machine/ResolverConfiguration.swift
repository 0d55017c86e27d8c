import KubeObject

/// The resolv.conf of a node.
enum ResolverConfiguration {
  static var ofThisMachine: String {
    // The second file has the servers behind the stub of systemd-resolved.
    text(from: ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"].map(SystemFile.text))
  }

  /// The first of the files that has a name server which a node can reach, without the other servers.
  static func text(from files: [String]) -> String {
    for file in files {
      let lines = file.split(separator: "\n").map { $0.split(whereSeparator: \.isWhitespace) }.filter {
        words in
        guard words.first == "nameserver" else { return words.first == "search" || words.first == "options" }
        return words.dropFirst().first.flatMap { IPAddress($0) }.map { !$0.isLoopback && !$0.isIPv6 } ?? false
      }
      guard lines.contains(where: { $0.first == "nameserver" }) else { continue }
      return lines.map { $0.joined(separator: " ") + "\n" }.joined()
    }
    return ""
  }
}
