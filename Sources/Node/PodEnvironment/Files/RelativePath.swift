internal import KubeObject

extension String {
  /// The parts between slashes, without `.`. It splits bytes, as the kernel does: a combining character after a slash
  /// hides that slash from `split` on characters.
  var pathComponents: [String] {
    utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }.filter { $0 != "." }
  }

  var isAbsolutePath: Bool { utf8.first == UInt8(ascii: "/") }

  /// Returns the text if it names one entry of a directory.
  func checkedAsFileName() throws(PodEnvironmentError) -> String {
    guard try RelativePath(self).components == [self] else {
      throw PodEnvironmentError("\(goQuoted(self)) is not a file name")
    }
    return self
  }
}

/// A path from a pod's spec that, as text, stays inside the directory it is relative to.
struct RelativePath: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// None is empty, `.` or `..`. There are none for the directory itself.
  let components: [String]

  init(_ text: String) throws(PodEnvironmentError) {
    guard text.utf8.count <= 4096 else { throw PodEnvironmentError("the path is longer than 4096 bytes") }
    components = text.pathComponents
    let problem: String? =
      if text.isAbsolutePath {
        "must not be an absolute path"
      } else if components.contains("..") {
        "must not contain '..'"
      } else if text.utf8.contains(0) {
        "must not contain a null byte"
      } else if components.contains(where: { $0.utf8.count > 255 }) {
        "must not have a part that is longer than 255 bytes"
      } else {
        nil
      }
    if let problem { throw PodEnvironmentError("\(goQuoted(text)) \(problem)") }
  }

  var description: String { components.joined(separator: "/") }

  static func < (one: Self, other: Self) -> Bool {
    one.components.lexicographicallyPrecedes(other.components)
  }
}
