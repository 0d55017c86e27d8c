import Foundation
import Synchronization
import TestSupport

/// The files of this checkout.
enum Repository {
  private static let root = Checkout.root
  /// Several rules read all of Sources.
  private static let parsed = Mutex<[URL: SwiftFile]>([:])

  /// Returns the names of the folders in a folder, which must exist.
  static func folders(in path: String) throws -> [String] {
    try FileManager.default.contentsOfDirectory(
      at: root.appending(path: path), includingPropertiesForKeys: nil
    )
    .filter(\.hasDirectoryPath).map(\.lastPathComponent).sorted()
  }

  /// Returns the group of each module: `Sources/Store/Raft` is in the group `Store`.
  static func groupsByModule() throws -> [String: String] {
    let pairs = try folders(in: "Sources").flatMap { group in
      try folders(in: "Sources/\(group)").map { ($0, group) }
    }
    return Dictionary(uniqueKeysWithValues: pairs)
  }

  struct SwiftFile {
    /// From the root of the repository.
    var path: String
    /// Lines with their numbers, without those that are comments.
    var code: [(number: Int, line: String)]
    var imports: Set<String>
  }

  /// Thrown for a path without Swift files, so that a rule about a folder that has moved cannot pass unchecked.
  struct NoSwiftFiles: Error, Equatable {
    var path: String
  }

  /// Returns the files in the folder and below it, or the one file that the path names.
  static func swiftFiles(under path: String, where isWanted: (_ path: Substring) -> Bool = { _ in true })
    throws -> [SwiftFile]
  {
    let start = root.appending(path: path)
    if path.hasSuffix(".swift") { return try [swiftFile(start)] }
    let found = FileManager.default.enumerator(at: start, includingPropertiesForKeys: nil)
    let files = (found?.compactMap { $0 as? URL } ?? []).filter {
      $0.pathExtension == "swift" && isWanted($0.path.dropFirst(root.path.count))
    }
    guard !files.isEmpty else { throw NoSwiftFiles(path: path) }
    return try files.map(swiftFile)
  }

  private static func swiftFile(_ url: URL) throws -> SwiftFile {
    if let file = parsed.withLock({ $0[url] }) { return file }
    let file = try parse(url)
    parsed.withLock { $0[url] = file }
    return file
  }

  private static func parse(_ url: URL) throws -> SwiftFile {
    let text = try String(contentsOf: url, encoding: .utf8)
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false).enumerated()
      .map { (number: $0.offset + 1, line: $0.element.trimmingCharacters(in: .whitespaces)) }
      .filter { !$0.line.hasPrefix("//") }
    return SwiftFile(
      path: url.path.replacing(root.path + "/", with: ""), code: lines,
      imports: Set(lines.compactMap { imported($0.line) }))
  }

  /// The module that a line imports, whatever stands before the word: `package import Raft`.
  private static func imported(_ line: String) -> String? {
    let words = line.split(separator: " ")
    guard let place = words.firstIndex(of: "import"), place < 3, words.count > place + 1 else { return nil }
    let prefixes: Set<Substring> = ["package", "public", "internal", "private", "fileprivate", "@testable"]
    guard words[..<place].allSatisfy({ prefixes.contains($0) || $0.hasPrefix("@") }) else { return nil }
    let kinds: Set<Substring> = ["struct", "class", "enum", "func", "protocol", "typealias", "var", "let"]
    let name = kinds.contains(words[place + 1]) ? words.dropFirst(place + 2).first : words[place + 1]
    return name?.split(separator: ".").first.map(String.init)
  }
}
