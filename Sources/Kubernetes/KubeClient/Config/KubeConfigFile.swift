internal import Bytes
internal import HTTP
internal import KubeObject

extension KubeConfig {
  package typealias Environment = (String) -> String?

  package static func processEnvironment(_ name: String) -> String? { FileReading.environment(name) }

  /// What kubectl would use: the file at `path`; or else those that KUBECONFIG names, or `~/.kube/config`; or
  /// else, in a pod, its service account.
  package static func load(
    path: String? = nil, context: String? = nil, environment: Environment = KubeConfig.processEnvironment
  ) throws(KubeConfigError) -> KubeConfig {
    let paths: [String]
    if let path {
      paths = [path]
    } else if let listed = environment("KUBECONFIG"), !listed.isEmpty {
      paths = listed.split(separator: ":").map(String.init).filter(FileReading.exists)
    } else {
      paths = [(environment("HOME") ?? "/root") + "/.kube/config"].filter(FileReading.exists)
    }
    if paths.isEmpty {
      if environment("KUBERNETES_SERVICE_HOST") != nil { return try inCluster(environment: environment) }
      throw KubeConfigError(
        "no kubeconfig found: set KUBECONFIG (`tern up` prints the path of its own) or create ~/.kube/config")
    }
    var files = KubeConfigFiles()
    for path in paths { try files.add(path) }
    var config = try files.config(context: context)
    config.origin = Origin(of: config, paths: paths, context: context ?? files.currentContext)
    return config
  }

  /// Returns the credentials of each user in a file, which need not have a context or a cluster. The user of
  /// the current context also has the empty name. `server` stands in for the missing cluster.
  package static func users(
    path: String, server: ServerAddress
  ) throws(KubeConfigError) -> [String: KubeConfig] {
    var files = KubeConfigFiles()
    try files.add(path)
    return try files.users(server)
  }

  /// As a pod's service account.
  package static func inCluster(
    directory: String = "/var/run/secrets/kubernetes.io/serviceaccount",
    environment: Environment = KubeConfig.processEnvironment
  ) throws(KubeConfigError) -> KubeConfig {
    guard let host = environment("KUBERNETES_SERVICE_HOST"), !host.isEmpty,
      let port = environment("KUBERNETES_SERVICE_PORT").flatMap({ Int($0) })
    else {
      throw KubeConfigError(
        "unable to load in-cluster configuration, "
          + "KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT must be defined")
    }
    // Without a token there is no sense in going on; without an authority the system's are asked, as
    // client-go does.
    let token = try FileReading.bytes(directory + "/token")
    let hasCA = FileReading.exists(directory + "/ca.crt")
    var config = KubeConfig(
      server: ServerAddress(host: host, port: port),
      trust: hasCA ? .caBundle(.file(directory + "/ca.crt")) : .system,
      token: .file(directory + "/token", fallback: TokenSource.trimmed(token)))
    if let name = try? FileReading.bytes(directory + "/namespace") {
      let text = TokenSource.trimmed(name)
      if !text.isEmpty { config.namespace = text }
    }
    return config
  }
}

/// The contexts, clusters and users of several files. What an earlier file says holds against the later ones.
struct KubeConfigFiles {
  private struct Entry {
    let value: JSONValue
    /// Paths in it are relative to this.
    let directory: String
  }

  private var entries: [ExactText: Entry] = [:]
  private(set) var currentContext = ""

  mutating func add(_ path: String) throws(KubeConfigError) {
    let bytes = try FileReading.bytes(path)
    let root = try KubeConfigCheck.document(bytes, path: path)
    let end = path.lastIndex(of: "/")
    let directory = end.map { String(path[..<$0]) } ?? "."
    if currentContext.isEmpty { currentContext = root["current-context"]?.string ?? "" }
    for (list, field) in [("clusters", "cluster"), ("users", "user"), ("contexts", "context")] {
      for item in root[list]?.array ?? [] {
        guard let name = item["name"]?.string else { continue }
        let key = ExactText(field + "/" + name)
        guard entries[key] == nil else { continue }
        entries[key] = Entry(value: item[field] ?? .object(JSONObject()), directory: directory)
      }
    }
  }

  func config(context chosen: String?) throws(KubeConfigError) -> KubeConfig {
    let name = chosen ?? currentContext
    guard !name.isEmpty else {
      throw KubeConfigError("no context selected: set current-context in the kubeconfig or specify a context")
    }
    guard let context = entries[ExactText("context/" + name)]?.value else {
      throw KubeConfigError("context \"\(name)\" does not exist")
    }
    let clusterName = context["cluster"]?.string ?? ""
    guard let cluster = entries[ExactText("cluster/" + clusterName)] else {
      throw KubeConfigError("cluster \"\(clusterName)\" does not exist")
    }
    try KubeConfigCheck.check(context: context, name)
    try KubeConfigCheck.check(cluster: cluster.value, clusterName)
    var config = try Self.config(cluster.value, cluster.directory, clusterName)
    if let namespace = context["namespace"]?.string, !namespace.isEmpty { config.namespace = namespace }
    let userName = context["user"]?.string ?? ""
    if !userName.isEmpty {
      guard let user = entries[ExactText("user/" + userName)] else {
        throw KubeConfigError("auth info \"\(userName)\" does not exist")
      }
      try Self.add(user.value, user.directory, userName, to: &config)
    }
    return config
  }

  func users(_ server: ServerAddress) throws(KubeConfigError) -> [String: KubeConfig] {
    var users: [String: KubeConfig] = [:]
    for (key, entry) in entries.sorted(by: { $0.key < $1.key }) where key.text.hasPrefix("user/") {
      let name = String(key.text.dropFirst("user/".count))
      var config = KubeConfig(server: server)
      try Self.add(entry.value, entry.directory, name, to: &config)
      users[name] = config
    }
    let current = entries[ExactText("context/" + currentContext)]?.value["user"]?.string
    users[""] = current.flatMap { users[$0] }
    return users
  }

  private static func config(
    _ cluster: JSONValue, _ directory: String, _ name: String
  ) throws(KubeConfigError) -> KubeConfig {
    var urls = [cluster["server"]?.string ?? ""]
    // Ours: kubectl knows one server only, and passes over extensions.
    for item in cluster["extensions"]?.array ?? [] where item["name"]?.string == "tern/servers" {
      urls += (item.at("extension", "servers")?.array ?? []).compactMap(\.string)
    }
    var servers: [ServerAddress] = []
    for url in urls {
      guard let server = ServerAddress(url: url) else {
        throw KubeConfigError(
          "cluster \"\(name)\": \"\(url)\" is not a valid server URL; use https://host:port")
      }
      if !servers.contains(server) { servers.append(server) }
    }
    var trust = KubeConfig.Trust.system
    if cluster["insecure-skip-tls-verify"]?.bool == true {
      trust = .anyone
    } else if let ca = try material(cluster, "certificate-authority", directory) {
      trust = .caBundle(ca)
    }
    var config = KubeConfig(server: servers[0], more: Array(servers.dropFirst()), trust: trust)
    if let url = cluster["proxy-url"]?.string, !url.isEmpty {
      guard Proxy(url: url) != nil else {
        throw KubeConfigError("cluster \"\(name)\": proxy-url \(Proxy.urlAdvice)")
      }
      config.proxyURL = url
    }
    if let serverName = cluster["tls-server-name"]?.string, !serverName.isEmpty {
      config.serverName = serverName
    }
    return config
  }

  private static func add(
    _ user: JSONValue, _ directory: String, _ name: String, to config: inout KubeConfig
  ) throws(KubeConfigError) {
    for (field, what) in [("exec", "an exec plugin"), ("auth-provider", "an auth-provider")] {
      guard let value = user[field], !value.isNull else { continue }
      throw KubeConfigError(
        "user \"\(name)\" gets its credentials from \(what), which is not supported: "
          + "use a client certificate, token or tokenFile")
    }
    try KubeConfigCheck.check(user: user, name)
    if let certificate = try material(user, "client-certificate", directory),
      let key = try material(user, "client-key", directory)
    {
      config.identity = KubeConfig.Identity(certificate: certificate, key: key)
    }
    let token = user["token"]?.string ?? ""
    if let file = user["tokenFile"]?.string, !file.isEmpty {
      config.token = .file(absolute(file, directory), fallback: token)
    } else if !token.isEmpty {
      config.token = .text(token)
    }
    if let basic = user["username"]?.string, !basic.isEmpty {
      config.basic = (basic, user["password"]?.string ?? "")
    }
    if let other = user["as"]?.string, !other.isEmpty {
      var impersonation = KubeConfig.Impersonation(
        user: other, groups: (user["as-groups"]?.array ?? []).compactMap(\.string))
      impersonation.uid = user["as-uid"]?.string ?? ""
      for (key, values) in user["as-user-extra"]?.object ?? JSONObject() {
        impersonation.extra[key] = (values.array ?? []).compactMap(\.string)
      }
      config.impersonation = impersonation
    }
  }

  /// What stands in the file itself goes before what it refers to.
  private static func material(
    _ value: JSONValue, _ field: String, _ directory: String
  ) throws(KubeConfigError) -> KubeConfig.Material? {
    if let data = value[field + "-data"]?.string, !data.isEmpty {
      guard let bytes = Base64.decode(data.utf8) else {
        throw KubeConfigError("\(field)-data is not valid base64")
      }
      return .bytes(bytes)
    }
    guard let path = value[field]?.string, !path.isEmpty else { return nil }
    return .file(absolute(path, directory))
  }

  private static func absolute(_ path: String, _ directory: String) -> String {
    path.utf8.first == UInt8(ascii: "/") ? path : directory + "/" + path
  }
}
