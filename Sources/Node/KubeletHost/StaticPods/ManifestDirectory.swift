internal import Glibc
internal import Host
internal import KubeObject
internal import KubeTypes
internal import Primitives

/// The static pods of a directory, or of a single file.
///
/// A file that was valid and no longer is keeps its pod: a mistake in an edit, or a file that is half written,
/// must not stop a control plane. For the same reason, what upstream's kubelet ignores in a file is only warned of.
struct ManifestDirectory {
  struct Scan {
    /// All pods in the order of their files' names, or nil if they are the same as after the last scan.
    var pods: [Pod]?
    /// Each is reported once.
    var problems: [String] = []
    /// About manifests whose pods run all the same. Each is reported once.
    var warnings: [String] = []
  }

  private struct Entry {
    var stamp: FileStamp?
    var pod: Pod?
    /// The file could not be read, which may pass without a change to it.
    var isUnread = false
  }

  private static let maxFiles = 1000
  private static let maxBytes = 3 << 20
  private static let maxFindings = 10

  private let path: String
  private let read: ManifestReader
  private let isInherited: (Pod) -> Bool
  private let load: (String) throws -> [UInt8]
  private var entries: [String: Entry] = [:]
  private var pods: [Pod]?
  private var listingProblem: String?

  /// - Parameter isInherited: Whether an earlier kubelet has run this very pod.
  init(
    path: String, read: @escaping ManifestReader, isInherited: @escaping (Pod) -> Bool = { _ in false },
    load: @escaping (String) throws -> [UInt8] = { try SmallFile.read($0, limit: maxBytes) }
  ) {
    self.path = path
    self.read = read
    self.isInherited = isInherited
    self.load = load
  }

  mutating func scan() -> Scan {
    var scan = Scan()
    let files: [String]
    do {
      files = try listFiles()
      listingProblem = nil
    } catch {
      if exchange(&listingProblem, with: error.description) == nil { scan.problems = [error.description] }
      return scan
    }
    var found: [String: Entry] = [:]
    var hasChanged = pods == nil
    for file in files {
      guard let stamp = FileStamp(path: file) else { continue }
      var entry = entries[file] ?? Entry()
      let isNew = exchange(&entry.stamp, with: stamp) != stamp
      if isNew || entry.isUnread {
        entry.isUnread = stamp.size <= Self.maxBytes
        do {
          let bytes = try load(file)
          entry.isUnread = false
          entry.pod = try decode(bytes, of: file, warnings: &scan.warnings)
          hasChanged = true
        } catch {
          let outcome = entry.pod == nil ? "is ignored" : "keeps its last valid pod"
          let problem = "the manifest \(file) \(outcome) until it is corrected: \(error)"
          if isNew || !entry.isUnread { scan.problems.append(problem) }
        }
      }
      found[file] = entry
    }
    if entries.keys.contains(where: { found[$0] == nil }) { hasChanged = true }
    entries = found
    guard hasChanged else { return scan }
    let current = files.compactMap { found[$0]?.pod }
    if current != pods { (pods, scan.pods) = (current, current) }
    return scan
  }

  private func decode(_ bytes: [UInt8], of file: String, warnings: inout [String]) throws -> Pod {
    func list(_ findings: [String]) -> String {
      let more = findings.count > Self.maxFindings ? ["and more"] : []
      return (Array(findings.prefix(Self.maxFindings)) + more).joined(separator: "; ")
    }
    let document = try YAML.document(bytes)
    let manifest = try read(document.value)
    if !manifest.errors.isEmpty {
      // Validation gets stricter between versions, and an upgrade must stop no pod.
      guard isInherited(manifest.pod) else { throw CommandFailure(list(manifest.errors)) }
      warnings.append(
        "the manifest \(file) is invalid, and its pod runs only because it did before; correct it: "
          + list(manifest.errors))
    }
    var ignored = document.duplicateKeys + manifest.ignored
    if document.duplicateKeys.isEmpty {
      // Without a repeated key, this fails only at what follows the first document.
      do { _ = try YAML.parseStrictly(bytes) } catch { ignored.insert(error.message, at: 0) }
    }
    if !ignored.isEmpty {
      warnings.append(
        "a part of the manifest \(file) is ignored, since only known fields, the last value of a key and "
          + "the first document count; correct it: \(list(ignored))")
    }
    return manifest.pod
  }

  private func listFiles() throws(CommandFailure) -> [String] {
    func failure() -> CommandFailure {
      CommandFailure("cannot list the static pods in \(path): \(errnoText(errno))")
    }
    // The listing needs a bound, as the path may be a mistake.
    guard let directory = opendir(path) else {
      if errno == ENOTDIR { return [path] }
      if errno == ENOENT { return [] }
      throw failure()
    }
    defer { closedir(directory) }
    var files: [String] = []
    while true {
      errno = 0
      guard let entry = readdir(directory) else { break }
      let name = withUnsafeBytes(of: &entry.pointee.d_name) {
        String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
      }
      // Editors keep their own files under such names.
      if !name.hasPrefix(".") { files.append("\(path)/\(name)") }
      guard files.count <= Self.maxFiles else {
        throw CommandFailure("\(path) has more than \(Self.maxFiles) files, so its static pods are not read")
      }
    }
    // A listing that broke off would stop the pods of the remaining files.
    guard errno == 0 else { throw failure() }
    return files.sorted()
  }
}
