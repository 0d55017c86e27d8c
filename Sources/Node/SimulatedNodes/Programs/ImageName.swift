/// What a simulated node makes of an image reference. No registry is asked.
struct ImageName {
  /// Names and tags by which tests and tutorials mean an image that is not there.
  private static let missingMarks = [
    "404", "nonexistent", "non-existent", "doesnotexist", "does-not-exist", "invalid",
  ]

  private let reference: String
  /// The registry, if there is one, and the parts of the repository.
  private let path: [Substring]
  private let tag: Substring

  init(_ reference: String) {
    self.reference = reference
    var path = reference.prefix { $0 != "@" }.split(separator: "/", omittingEmptySubsequences: false)
    let last = path.removeLast()
    let name = last.prefix { $0 != ":" }
    self.path = path + [name]
    tag = last.dropFirst(name.count + 1)
  }

  /// These images of Kubernetes' tests run until they are stopped, whatever the restart policy.
  var isServer: Bool { path.last == "pause" || path.last == "agnhost" }

  var isWellFormed: Bool {
    let repository =
      path.count > 1 && path[0].contains { $0 == "." || $0 == ":" } ? path.dropFirst() : path[...]
    guard !reference.contains(where: \.isWhitespace) else { return false }
    return repository.allSatisfy { part in
      !part.isEmpty && part.allSatisfy { $0.isASCII && ($0.isLowercase || $0.isNumber || "._-".contains($0)) }
    }
  }

  /// An image that exists is on every node, and can be pulled.
  var exists: Bool { !(path + [tag]).contains { Self.missingMarks.contains($0.lowercased()) } }
}
