package import Foundation

/// The checkout that the tests were compiled in, and the inputs that they look for beside it.
package enum Checkout {
  package static let root = URL(filePath: #filePath)
    .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()

  /// Whether a missing tool or input must fail a test instead of skipping it.
  package static let isCI = !(ProcessInfo.processInfo.environment["CI"] ?? "").isEmpty

  /// Returns the path of reference data that is kept outside the repository, such as upstream's golden files.
  /// It is in the folder that `TERN_REFERENCE_DATA` names, or else in `../shared`.
  package static func shared(_ path: String) -> String {
    let named = ProcessInfo.processInfo.environment["TERN_REFERENCE_DATA"] ?? ""
    let folder = named.isEmpty ? "../shared" : named
    return folder.hasPrefix("/") ? "\(folder)/\(path)" : "\(root.path)/\(folder)/\(path)"
  }

  /// Whether a test that needs this file should run. In CI with the reference data it always does, so that
  /// a missing file fails.
  package static func shouldTest(with path: String) -> Bool {
    FileManager.default.fileExists(atPath: isCI ? shared("") : path)
      || FileManager.default.fileExists(atPath: path)
  }
}
