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
  private var handled: FileContents
  private var polled: FileContents
  /// The content of pipes, such as `<(decrypt tokens.csv)`, which can be read only once.
  private let fixed: Contents

  /// Empty paths stand for flags that are not set, and are left out. With `mayBeMissing`, `parse` gets no
  /// contents if a file does not exist yet. A file that disappears later is an error either way.
  package init(
    _ paths: [String], mayBeMissing: Bool = false, parse: @escaping @Sendable (Contents) throws -> Value
  ) throws {
    self.paths = paths.filter { !$0.isEmpty }
    self.parse = parse
    handled = FileContents(self.paths, fixed: [:])
    polled = handled
    let contents = try handled.result.flatMapError {
      mayBeMissing && $0.code == ENOENT ? .success([:]) : .failure($0)
    }.get()
    fixed = contents.filter { !Self.isRegularFile($0.key) }
    value = try parse(contents)
  }

  /// Returns whether there is a new value. A change counts once two polls in a row have seen it, so that a
  /// file is not used while it is being written. Content that cannot be used throws once, and changes nothing.
  package mutating func poll(apply: (Value) throws -> Void) throws -> Bool {
    let contents = FileContents(paths, fixed: fixed)
    defer { polled = contents }
    guard contents != handled, contents == polled else { return false }
    handled = contents
    let new = try parse(try contents.result.get())
    try apply(new)
    value = new
    return true
  }

  private static func isRegularFile(_ path: String) -> Bool {
    (FileStatus.kind(of: path) ?? .regular) == .regular
  }
}

/// What one poll has read. It is no part of the generic type, whose code would compare each byte through a call.
private struct FileContents: Equatable, Sendable {
  let result: Result<[String: [UInt8]], FileError>

  init(_ paths: [String], fixed: [String: [UInt8]]) {
    var contents = fixed
    do {
      for path in paths where contents[path] == nil { contents[path] = try SmallFile.read(path) }
      result = .success(contents)
    } catch {
      result = .failure(error)
    }
  }

  static func == (one: FileContents, other: FileContents) -> Bool {
    guard case .success(let own) = one.result, case .success(let others) = other.result else {
      return one.result == other.result
    }
    return own.count == others.count
      && own.allSatisfy { path, bytes in
        others[path].map { $0.count == bytes.count && memcmp($0, bytes, bytes.count) == 0 } ?? false
      }
  }
}
