package import ComponentConfig
internal import Glibc
internal import Host
internal import KubeObject

/// The image credential providers of a node, and where their programs are.
package struct CredentialProviderSettings: Sendable {
  package typealias Failure = ConfigurationFieldError

  package var binDirectory = ""
  private(set) var providers: [CredentialProvider] = []
  var timeout = Duration.seconds(60)

  package init() {}

  /// Reads a `CredentialProviderConfig`, or those in a directory in the order of their names.
  package mutating func read(path: String) throws(Failure) {
    providers = []
    for file in try Self.files(at: path) {
      do {
        try add(ConfigurationField(file: SmallFile.read(file, limit: 1 << 20), hasSecrets: true))
      } catch {
        throw Failure(description: "--image-credential-provider-config: \(file): \(error)")
      }
    }
    guard !providers.isEmpty else {
      throw Failure(description: "--image-credential-provider-config: \(path) has no provider")
    }
  }

  package func validate() throws(Failure) {
    for provider in providers where binDirectory.isEmpty || access(path(of: provider), X_OK) != 0 {
      throw Failure(
        description:
          "--image-credential-provider-bin-dir: must be a directory with the program \(provider.name)")
    }
  }

  func path(of provider: CredentialProvider) -> String { "\(binDirectory)/\(provider.name)" }

  private mutating func add(_ root: ConfigurationField) throws(Failure) {
    try root.allow(["apiVersion", "kind", "providers"])
    let apiVersions = CredentialProvider.versions.map { "kubelet.config.k8s.io/" + $0 }
    _ = try root["apiVersion"].required(root["apiVersion"].choice(apiVersions))
    _ = try root["kind"].required(root["kind"].choice(["CredentialProviderConfig"]))
    for field in try root["providers"].elements() {
      let provider = try CredentialProvider(field)
      guard !providers.contains(where: { $0.name == provider.name }) else {
        throw field["name"].failure("another provider has the same name")
      }
      providers.append(provider)
    }
  }

  private static func files(at path: String) throws(Failure) -> [String] {
    func isDirectory(_ path: String) -> Bool { FileStatus.kind(of: path) == .directory }
    guard isDirectory(path) else { return [path] }
    let names: [String]
    do { names = try Directories.names(in: path) } catch {
      throw Failure(description: "--image-credential-provider-config: \(error)")
    }
    return names.filter { [".json", ".yaml", ".yml"].contains(where: $0.hasSuffix) }
      .map { "\(path)/\($0)" }.filter { !isDirectory($0) }
  }
}
