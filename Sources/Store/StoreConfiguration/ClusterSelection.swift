import Glibc
package import Host

/// The cluster that a command operates on, as chosen by `--config` and `--data-dir`.
package struct ClusterSelection: Sendable {
  private static let defaultFile = "cluster.conf"

  private let file: String?
  private let dataDirectoryOverride: String?

  package init(file: String?, dataDirectory: String?) {
    // Shells leave the `~` in `--config=~/cluster.conf`.
    self.file = file.map { HomeDirectory.expand($0) ?? $0 }
    dataDirectoryOverride = dataDirectory.map { HomeDirectory.expand($0) ?? $0 }
  }

  /// Where the configuration comes from, for messages.
  package var source: String {
    if let file { return file }
    return hasDefaultFile ? Self.defaultFile : "built-in example (./\(Self.defaultFile) not found)"
  }

  /// False if the built-in example stands in for a configuration file.
  package var hasFile: Bool { file != nil || hasDefaultFile }

  /// The options that select the same cluster in a child process.
  package var arguments: [String] {
    (file.map { ["--config", $0] } ?? []) + (dataDirectoryOverride.map { ["--data-dir", $0] } ?? [])
  }

  package func load() throws(CommandFailure) -> ClusterConfiguration {
    guard dataDirectoryOverride != "" else {
      throw CommandFailure("--data-dir must not be empty", status: .usage)
    }
    do {
      if let file { return try ClusterConfiguration.read(file: file) }
      if hasDefaultFile { return try ClusterConfiguration.read(file: Self.defaultFile) }
      return try ClusterConfiguration.parse(ClusterConfiguration.exampleText)
    } catch {
      throw CommandFailure("\(error)", status: .configuration)
    }
  }

  package func member(
    named name: String, in cluster: ClusterConfiguration
  ) throws(CommandFailure) -> MemberConfiguration {
    do {
      return try cluster.member(named: name)
    } catch {
      throw CommandFailure("\(source): \(error)", status: .configuration)
    }
  }

  /// The directory that contains the members' data directories.
  package func dataDirectory(of cluster: ClusterConfiguration) -> String {
    dataDirectoryOverride ?? cluster.dataDirectory
  }

  package func dataDirectory(of member: MemberConfiguration, in cluster: ClusterConfiguration) -> String {
    cluster.dataDirectory(of: member, overriding: dataDirectoryOverride)
  }

  /// A dangling link counts, so that it is reported instead of being replaced by the example.
  private var hasDefaultFile: Bool { FileStatus.kind(of: Self.defaultFile, followingLink: false) != nil }
}
