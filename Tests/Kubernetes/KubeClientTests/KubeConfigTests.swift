import Glibc
import Testing

@testable import KubeClient

@Suite struct KubeConfigs {
  /// A directory of its own, with these files; gone at the end.
  private func withFiles(_ files: [String: String], _ body: (String) throws -> Void) throws {
    var template = Array("/tmp/tern-kubeconfig-XXXXXX".utf8CString)
    let made = template.withUnsafeMutableBufferPointer { $0.baseAddress.flatMap { mkdtemp($0) } }
    let directory = String(cString: try #require(made))
    defer {
      for name in files.keys { unlink("\(directory)/\(name)") }
      rmdir(directory)
    }
    for (name, text) in files {
      let file = try #require(fopen("\(directory)/\(name)", "w"))
      fputs(text, file)
      fclose(file)
    }
    try body(directory)
  }

  @Test(
    "given several files, then the first that names something counts, and paths are relative to their file")
  func merging() throws {
    let one = """
      apiVersion: v1
      kind: Config
      current-context: work
      clusters:
      - name: home
        cluster:
          server: https://127.0.0.1:6443/
          certificate-authority: ca.crt
          tls-server-name: kubernetes
          extensions:
          - name: tern/servers
            extension: {servers: ["https://127.0.0.1:6444", "https://[::1]:6445/sub"]}
      contexts:
      - name: work
        context: {cluster: home, user: me, namespace: shop}
      """
    let two = """
      current-context: other
      contexts:
      - name: work
        context: {cluster: none, user: none}
      users:
      - name: me
        user: {tokenFile: token, token: old, as: root, as-groups: [a, b]}
      """
    try withFiles(["one": one, "two": two, "token": " fresh\n"]) { directory in
      let config = try KubeConfig.load {
        $0 == "KUBECONFIG" ? "\(directory)/one:\(directory)/missing:\(directory)/two" : nil
      }
      #expect(
        config.servers.map(\.description)
          == ["https://127.0.0.1:6443", "https://127.0.0.1:6444", "https://[::1]:6445/sub"])
      #expect(config.trust == .caBundle(.file("\(directory)/ca.crt")))
      #expect(config.serverName == "kubernetes" && config.namespace == "shop")
      #expect(config.token == .file("\(directory)/token", fallback: "old"))
      #expect(config.impersonation?.groups == ["a", "b"])
      let token = TokenSource(try #require(config.token))
      #expect(token.current() == "fresh")
      #expect(token.renewed(after: "fresh") == nil)
      let file = try #require(fopen("\(directory)/token", "w"))
      fputs("newer", file)
      fclose(file)
      #expect(token.current() == "fresh", "for a minute")
      #expect(token.renewed(after: "fresh") == "newer")
    }
  }

  @Test("given what isn't supported or is missing, then the error says what to do")
  func refusals() throws {
    let exec = """
      current-context: a
      clusters: [{name: c, cluster: {server: "https://host"}}]
      contexts: [{name: a, context: {cluster: c, user: u}}, {name: b, context: {cluster: d}}]
      users: [{name: u, user: {exec: {command: aws}}}]
      """
    try withFiles(["config": exec]) { directory in
      let path = "\(directory)/config"
      func message(_ context: String?) -> String {
        do {
          _ = try KubeConfig.load(path: path, context: context)
          return ""
        } catch {
          return error.message
        }
      }
      #expect(message(nil).contains("exec") && message(nil).contains("use a client certificate"))
      #expect(message("b") == "cluster \"d\" does not exist")
      #expect(message("c") == "context \"c\" does not exist")
    }
    #expect(throws: KubeConfigError.self) { try KubeConfig.load { _ in "/nowhere" } }
  }

  @Test(arguments: [
    ("certificate-authorty: ca", "", "certificate-authorty: unknown field"),
    ("certificate-authority: [ca]", "", "certificate-authority: must be a string"),
    ("certificate-authority: ca, insecure-skip-tls-verify: true", "", "must not be set together"),
    ("server: 'https://other'", "", "already set"), ("}}, {name: c, cluster: {", "", "has the same name"),
    ("", "client-certificate: crt", "client-key: is required"), ("", "as-groups: [view]", "as: is required"),
    ("", "token: 123456789012", "token: must be a string"),
  ])
  func `a setting that would be ignored is refused`(cluster: String, user: String, problem: String) throws {
    let text = """
      current-context: a
      clusters: [{name: c, cluster: {server: "https://host", \(cluster)}}]
      contexts: [{name: a, context: {cluster: c, user: u}}]
      users: [{name: u, user: {\(user)}}]
      """
    try withFiles(["config": text]) { directory in
      let error = #expect(throws: KubeConfigError.self) { try KubeConfig.load(path: directory + "/config") }
      #expect(error?.message.contains(problem) == true)
      #expect(error?.message.contains("123456789012") == false)
    }
  }

  @Test("given a pod, then it acts as its service account")
  func inCluster() throws {
    try withFiles(["token": "t", "ca.crt": "pem", "namespace": "shop"]) { directory in
      let config = try KubeConfig.inCluster(directory: directory) {
        ["KUBERNETES_SERVICE_HOST": "fd00::1", "KUBERNETES_SERVICE_PORT": "443"][$0]
      }
      #expect(config.servers.map(\.description) == ["https://[fd00::1]:443"])
      #expect(config.namespace == "shop" && config.token == .file("\(directory)/token", fallback: "t"))
      #expect(config.trust == .caBundle(.file("\(directory)/ca.crt")))
    }
  }
}
