internal import Host
internal import KubeObject
internal import PodEnvironment

/// The registry logins that serve all pods of the node, in a file such as `docker login` writes.
package struct NodeLogins: Sendable {
  let paths: [String]

  /// Searches where upstream's kubelet does.
  package init(rootDirectory: String, home: String) {
    paths =
      [rootDirectory, ".", home + "/.docker", "/.docker"].map { $0 + "/config.json" }
      + [rootDirectory, ".", home, ""].map { $0 + "/.dockercfg" }
  }

  init(paths: [String]) { self.paths = paths }

  /// Blocks. Only the first valid file counts. A problem never quotes the file, which has passwords.
  func credentials(for image: String, report: (_ problem: String) -> Void) -> [PullCredential] {
    for path in paths {
      do {
        guard let bytes = try SmallFile.readIfPresent(path, limit: 1 << 20) else { continue }
        guard let file = try? JSONValue.parse(bytes), file.object != nil else {
          report("\(path) is not a JSON object; write it again with `docker login`")
          continue
        }
        var keyring = RegistryKeyring()
        if path.hasSuffix(".json") {
          keyring.add(dockerConfig: file)
        } else {
          keyring = RegistryKeyring(logins: file)
        }
        for problem in keyring.problems { report("\(path): \(problem)") }
        return keyring.credentials(for: image).map(PullCredential.init(ofNode:))
      } catch {
        report("\(error)")
      }
    }
    return []
  }
}
