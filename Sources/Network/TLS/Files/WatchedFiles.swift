internal import Glibc
internal import Host

/// A value that is parsed from a group of files, such as a certificate and its key, and parsed again when
/// their content changes. Polling the content also sees renames, replaced symbolic links and network mounts.
package struct WatchedFiles<Value: Sendable>: Sendable {
  /// The content of each file by its path.
  package typealias Contents = [String: [UInt8]]

  package let paths: [String]
  package private(set) var value: Value
  private let parse: @Sendable (Contents) throws -> Value
  /// What was last parsed, with or without success, and what the last poll found.
  private var handled: Result<Contents, FileError>
  private var polled: Result<Contents, FileError>
  /// The content of pipes, such as `<(decrypt tokens.csv)`, which can be read only once.
  private let fixed: Contents

  /// Empty paths stand for flags that are not set, and are left out. With `mayBeMissing`, `parse` gets no
  /// contents if a file does not exist yet. A file that disappears later is an error either way.
  package init(
    _ paths: [String], mayBeMissing: Bool = false, parse: @escaping @Sendable (Contents) throws -> Value
  ) throws {
    self.paths = paths.filter { !$0.isEmpty }
    self.parse = parse
    handled = Self.read(self.paths, fixed: [:])
    polled = handled
    let contents = try handled.flatMapError {
      mayBeMissing && $0.code == ENOENT ? .success([:]) : .failure($0)
    }.get()
    fixed = contents.filter { !Self.isRegularFile($0.key) }
    value = try parse(contents)
  }

  /// Returns whether there is a new value. A change counts once two polls in a row have seen it, so that a
  /// file is not used while it is being written. Content that cannot be used throws once, and changes nothing.
  package mutating func poll(apply: (Value) throws -> Void) throws -> Bool {
    let contents = Self.read(paths, fixed: fixed)
    defer { polled = contents }
    guard contents != handled, contents == polled else { return false }
    handled = contents
    let new = try parse(try contents.get())
    try apply(new)
    value = new
    return true
  }

  private static func isRegularFile(_ path: String) -> Bool {
    (FileStatus.kind(of: path) ?? .regular) == .regular
  }

  private static func read(_ paths: [String], fixed: Contents) -> Result<Contents, FileError> {
    var contents = fixed
    do {
      for path in paths where contents[path] == nil { contents[path] = try SmallFile.read(path) }
    } catch {
      return .failure(error)
    }
    return .success(contents)
  }
}
