/// A machine's name is that of a Node, and on a master also that of a directory and of certificate files.
package enum MachineName {
  /// Other files and directories of a master have these names.
  static let reserved: Set = [
    "api-servers", "ca", "certs", "client", "cluster.conf", "cluster.json", "cluster.key", "encryption.yaml",
    "kubernetes", "snapshots", "volumes",
  ]

  /// Returns why a machine cannot have the name, or nil if it can.
  package static func problem(of name: String) -> String? {
    let labels = name.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    let dash = UInt8(ascii: "-")
    let isValid = labels.allSatisfy { label in
      !label.isEmpty && label.first != dash && label.last != dash
        && label.allSatisfy { $0 == dash || (0x30...0x39).contains($0) || (0x61...0x7A).contains($0) }
    }
    guard isValid, name.utf8.count <= 63 else {
      return "must be a host name of at most 63 lower-case letters, digits, dashes and dots"
    }
    return reserved.contains(name) ? "cannot be \(name), which is the name of one of Tern's files" : nil
  }
}
