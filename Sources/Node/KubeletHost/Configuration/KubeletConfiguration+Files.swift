internal import ComponentConfig
internal import Glibc
package import Host
internal import KubeObject
internal import KubePatch

extension KubeletConfiguration {
  /// Takes the settings of `--config`, and above them those of the drop-in files in `--config-dir` (KEP-3983). Each
  /// drop-in is a merge patch, so mappings are merged and lists are replaced.
  ///
  /// Returns the files of the directory that were skipped, because their names do not end in `.conf`.
  package mutating func read(path: String?, directory: String?) throws(CommandFailure) -> [String] {
    var subject = "--config-dir"
    do {
      let files = try directory.map(Self.files) ?? []
      subject = "--config: \(path ?? "")"
      let base = try path.map { try Self.settings(inFile: SmallFile.read($0, limit: 1 << 20)) }
      var merged = base ?? [:]
      var result = try reading(merged)
      for file in files where file.hasSuffix(".conf") {
        subject = "--config-dir: \(file)"
        merged = try MergePatch.apply(Self.settings(inFile: SmallFile.read(file, limit: 1 << 20)), to: merged)
        // Upstream fills in the default thresholds of `--config` before it merges, so a drop-in does not remove them.
        if let base, base["evictionHard"] == nil, merged["evictionHard"] != nil {
          merged["mergeDefaultEvictionSettings"] = .bool(true)
        }
        // Each step is checked, so that an error names the file that has it.
        result = try reading(merged)
      }
      self = result
      return files.filter { !$0.hasSuffix(".conf") }
    } catch {
      throw CommandFailure("\(subject): \(error)", status: .configuration)
    }
  }

  private func reading(_ settings: JSONValue) throws -> Self {
    var copy = self
    try copy.read(section: ConfigurationField(value: settings))
    return copy
  }

  /// In the order of their names, with those of subdirectories.
  private static func files(in directory: String) throws -> [String] {
    guard access(directory, F_OK) == 0 else { throw FileError(action: "list", path: directory, errno: errno) }
    return try Directories.entries(in: directory).sorted { $0.name < $1.name }.flatMap { entry in
      let path = "\(directory)/\(entry.name)"
      return entry.isDirectory ? try files(in: path) : [path]
    }
  }
}
