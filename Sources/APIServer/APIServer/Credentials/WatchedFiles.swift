internal import Host

/// A value that is parsed from a group of files, such as a certificate and its key, and parsed again when
/// their content changes. Polling the content also sees renames, replaced symbolic links and network mounts.
struct WatchedFiles<Value: Sendable>: Sendable {
  /// The content of each file by its path.
  typealias Contents = [String: [UInt8]]

  let paths: [String]
  private(set) var value: Value
  private let parse: @Sendable (Contents) throws -> Value
  /// What was last parsed, with or without success, and what the last poll found.
  private var handled: Result<Contents, FileError>
  private var polled: Result<Contents, FileError>

  /// Empty paths stand for flags that are not set, and are left out.
  init(_ paths: [String], parse: @escaping @Sendable (Contents) throws -> Value) throws {
    self.paths = paths.filter { !$0.isEmpty }
    self.parse = parse
    handled = Self.read(self.paths)
    polled = handled
    value = try parse(try handled.get())
  }

  /// Returns whether there is a new value. A change counts once two polls in a row have seen it, so that a
  /// file is not used while it is being written. Content that cannot be used throws once, and changes nothing.
  mutating func poll(apply: (Value) throws -> Void) throws -> Bool {
    let contents = Self.read(paths)
    defer { polled = contents }
    guard contents != handled, contents == polled else { return false }
    handled = contents
    let new = try parse(try contents.get())
    try apply(new)
    value = new
    return true
  }

  private static func read(_ paths: [String]) -> Result<Contents, FileError> {
    var contents = Contents()
    do {
      for path in paths { contents[path] = try SmallFile.read(path) }
    } catch {
      return .failure(error)
    }
    return .success(contents)
  }
}
