internal import KubeObject

/// Why a plugin, or what it returned, is of no use.
struct KMSFailure: Error, Equatable, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }

  /// Makes a plugin's text fit for one line of a log.
  static func quoted(_ text: String) -> String {
    goQuoted(String(decoding: text.utf8.prefix(512), as: UTF8.self))
  }
}
