import ArgumentParser
import CommandSupport
import ComponentSupport
import KubeObject

/// A flag of `tern kubelet` as the setting of `KubeletConfiguration` that it stands for.
struct KubeletFlag {
  let name: String
  let key: String
  /// Null if the flag was not given.
  let value: JSONValue

  init(_ name: String, _ key: String? = nil, json value: JSONValue?) {
    (self.name, self.key, self.value) = (name, key ?? name, value ?? .null)
  }

  init(_ name: String, _ key: String? = nil, _ value: String?) {
    self.init(name, key, json: value.map { .string($0) })
  }

  init(_ name: String, _ key: String, _ value: Int?) {
    self.init(name, key, json: value.map { .integer(Int64($0)) })
  }

  init(_ name: String, _ key: String, _ value: BooleanArgument?) throws {
    try value?.validate(name)
    self.init(name, key, json: value.map { .bool($0.isTrue) })
  }

  /// A comma-separated list.
  init(_ name: String, _ key: String? = nil, list: String?) {
    self.init(name, key, json: list.map { .array($0.split(separator: ",").map { .string(String($0)) }) })
  }

  /// A comma-separated list of names and values.
  init(_ name: String, _ key: String? = nil, pairs: String?, separator: Character = "=") throws {
    var object: JSONValue = [:]
    for pair in (pairs ?? "").split(separator: ",") {
      let parts = pair.split(separator: separator, maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.count == 2, !parts[0].isEmpty else {
        throw ValidationError("\(name): expected NAME\(separator)VALUE, not '\(pair)'")
      }
      object[String(parts[0])] = .string(String(parts[1]))
    }
    self.init(name, key, json: pairs == nil ? nil : object)
  }
}

struct KubeletNodeOptions: ParsableArguments {
  @Option(
    name: .customLong("node-ip"),
    help: ArgumentHelp(
      "The node's address, or one of each family. Defaults to that of the default route.",
      valueName: "addresses"))
  var nodeIP: String?

  @Option(
    name: .customLong("node-external-ip"),
    help: ArgumentHelp("The node's public address, or one of each family.", valueName: "addresses"))
  var nodeExternalIP: String?

  @Option(
    name: .customLong("require-node-ip"), defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Report the node as not ready while no link has its address.", valueName: "bool"))
  var requireNodeIP: BooleanArgument?

  @Option(
    help: ArgumentHelp("Labels for the Node, as KEY=VALUE,KEY=VALUE. Can be repeated.", valueName: "labels"))
  var nodeLabels: [String] = []

  @Option(
    help: ArgumentHelp("Taints for a new Node, as KEY[=VALUE]:EFFECT, comma-separated.", valueName: "taints"))
  var registerWithTaints: String?

  @Option(
    help: ArgumentHelp("`external` if a cloud controller manager initializes the Node.", valueName: "name"))
  var cloudProvider: String?

  @Option(help: ArgumentHelp("The cloud's ID of this machine, for a new Node.", valueName: "id"))
  var providerID: String?

  @Option(
    help: ArgumentHelp(
      "Defaults to 40s. Any other value replaces the controller's grace period for this node.",
      valueName: "duration"))
  var nodeLeaseDuration: DurationArgument?

  @Option(help: ArgumentHelp("The most pods that the node runs. Defaults to 110.", valueName: "count"))
  var maxPods: Int?

  @Option(
    help: ArgumentHelp("Resources kept from pods for the system, as cpu=100m,memory=1Gi.", valueName: "list"))
  var systemReserved: String?

  @Option(help: ArgumentHelp("The same for the kubelet and the runtime.", valueName: "list"))
  var kubeReserved: String?

  @Option(
    help: ArgumentHelp(
      "Evict pods below these amounts, as memory.available<100Mi,nodefs.available<10%. Defaults to upstream's.",
      valueName: "list"))
  var evictionHard: String?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Refuse to start unless the kernel has the settings that upstream's kubelet needs.", valueName: "bool"))
  var protectKernelDefaults: BooleanArgument?

  func flags() throws -> [KubeletFlag] {
    [
      KubeletFlag("--node-ip", list: nodeIP),
      KubeletFlag("--node-external-ip", list: nodeExternalIP),
      try KubeletFlag("--require-node-ip", "--require-node-ip", requireNodeIP),
      try KubeletFlag("--node-labels", pairs: nodeLabels.joined(separator: ",")),
      KubeletFlag("--register-with-taints", "registerWithTaints", json: try taints()),
      KubeletFlag("--cloud-provider", nil, cloudProvider),
      KubeletFlag("--provider-id", "providerID", providerID),
      KubeletFlag("--node-lease-duration", "nodeLeaseDurationSeconds", nodeLeaseDuration?.wholeSeconds),
      KubeletFlag("--max-pods", "maxPods", maxPods),
      try KubeletFlag("--system-reserved", "systemReserved", pairs: systemReserved),
      try KubeletFlag("--kube-reserved", "kubeReserved", pairs: kubeReserved),
      try KubeletFlag("--eviction-hard", "evictionHard", pairs: evictionHard, separator: "<"),
      try KubeletFlag("--protect-kernel-defaults", "protectKernelDefaults", protectKernelDefaults),
    ]
  }

  private func taints() throws -> JSONValue? {
    guard let registerWithTaints else { return nil }
    return .array(
      try registerWithTaints.split(separator: ",").map { text in
        let parts = text.split(separator: ":")
        let pair = parts.first?.split(separator: "=", maxSplits: 1) ?? []
        guard parts.count == 2, let key = pair.first else {
          throw ValidationError("--register-with-taints: expected KEY[=VALUE]:EFFECT, not '\(text)'")
        }
        var taint: JSONValue = ["key": .string(String(key)), "effect": .string(String(parts[1]))]
        taint["value"] = pair.dropFirst().first.map { .string(String($0)) }
        return taint
      })
  }
}

struct KubeletPodOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The runtime's CRI socket. Defaults to containerd's.", valueName: "socket"))
  var containerRuntimeEndpoint: String?

  @Option(
    help: ArgumentHelp("Where pods' volumes are. Defaults to /var/lib/kubelet.", valueName: "directory"),
    completion: .directory)
  var rootDir: String?

  @Option(
    help: ArgumentHelp("Directory of static pods' manifests.", valueName: "directory"), completion: .directory
  )
  var podManifestPath: String?

  @Option(
    name: .customLong("cluster-dns"),
    help: ArgumentHelp("Comma-separated name servers for pods.", valueName: "addresses"))
  var clusterDNS: String?

  @Option(help: ArgumentHelp("The cluster's DNS domain. Defaults to cluster.local.", valueName: "domain"))
  var clusterDomain: String?

  @Option(
    help: ArgumentHelp(
      "The resolver configuration that pods inherit. Defaults to /etc/resolv.conf.", valueName: "file"),
    completion: .file())
  var resolvConf: String?

  @Option(help: ArgumentHelp("The cgroup above all pods. Defaults to /.", valueName: "path"))
  var cgroupRoot: String?

  @Option(
    help: ArgumentHelp(
      "Comma-separated unsafe sysctls that pods may set, or prefixes with *.", valueName: "names"))
  var allowedUnsafeSysctls: String?

  @Option(
    help: ArgumentHelp("A container's log is rotated at this size. Defaults to 10Mi.", valueName: "size"))
  var containerLogMaxSize: String?

  @Option(help: ArgumentHelp("Log files kept for each container. Defaults to 5.", valueName: "count"))
  var containerLogMaxFiles: Int?

  @Option(help: ArgumentHelp("The most processes in a pod. Defaults to no limit.", valueName: "count"))
  var podMaxPids: Int?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Give containers without a seccomp profile the runtime's default.", valueName: "bool"))
  var seccompDefault: BooleanArgument?

  @Option(
    help: ArgumentHelp(
      "A CredentialProviderConfig, or a directory of them: programs that give logins for registries.",
      valueName: "path"), completion: .file())
  var imageCredentialProviderConfig: String?

  @Option(help: ArgumentHelp("Where those programs are.", valueName: "directory"), completion: .directory)
  var imageCredentialProviderBinDir: String?

  @Option(
    help: ArgumentHelp(
      "Where containerd looks first for images named localhost:PORT/NAME, over HTTP. `tern up` sets it.",
      valueName: "address"))
  var localhostRegistryAddress: String?

  @Option(
    help: ArgumentHelp(
      "A container waits while this file names its image. `tern node` sets it, for the images that it imports.",
      valueName: "file"), completion: .file())
  var pendingImagesFile: String?

  func flags() throws -> [KubeletFlag] {
    [
      KubeletFlag("--pod-max-pids", "podPidsLimit", podMaxPids),
      try KubeletFlag("--seccomp-default", "seccompDefault", seccompDefault),
      KubeletFlag("--container-runtime-endpoint", "containerRuntimeEndpoint", containerRuntimeEndpoint),
      KubeletFlag("--image-credential-provider-config", nil, imageCredentialProviderConfig),
      KubeletFlag("--image-credential-provider-bin-dir", nil, imageCredentialProviderBinDir),
      KubeletFlag("--root-dir", nil, rootDir),
      KubeletFlag("--pod-manifest-path", "staticPodPath", podManifestPath),
      KubeletFlag("--cluster-dns", "clusterDNS", list: clusterDNS),
      KubeletFlag("--cluster-domain", "clusterDomain", clusterDomain),
      KubeletFlag("--resolv-conf", "resolvConf", resolvConf),
      KubeletFlag("--cgroup-root", "cgroupRoot", cgroupRoot),
      KubeletFlag("--allowed-unsafe-sysctls", "allowedUnsafeSysctls", list: allowedUnsafeSysctls),
      KubeletFlag("--container-log-max-size", "containerLogMaxSize", containerLogMaxSize),
      KubeletFlag("--container-log-max-files", "containerLogMaxFiles", containerLogMaxFiles),
    ]
  }
}

struct KubeletServingOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "IP address of the HTTPS API. Defaults to 0.0.0.0, which includes IPv6 on a node with such an address.",
      valueName: "address"))
  var address: String?

  @Option(help: ArgumentHelp("Port of the HTTPS API. Defaults to 10250.", valueName: "port"))
  var port: Int?

  @Option(
    help: ArgumentHelp("Port of /healthz on 127.0.0.1, or 0 for none. Defaults to 10248.", valueName: "port"))
  var healthzPort: Int?

  @Option(
    name: .customLong("client-ca-file"), help: ArgumentHelp("CA of the API's clients.", valueName: "file"),
    completion: .file())
  var clientCAFile: String?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Accept requests without credentials. Off by default.", valueName: "bool"))
  var anonymousAuth: BooleanArgument?

  @Option(
    help: ArgumentHelp("Webhook, the default, asks the API server. AlwaysAllow does not.", valueName: "mode"))
  var authorizationMode: String?

  @Option(
    help: ArgumentHelp("Serving certificate. Defaults to a self-signed one.", valueName: "file"),
    completion: .file())
  var tlsCertFile: String?

  @Option(help: ArgumentHelp("Private key for --tls-cert-file.", valueName: "file"), completion: .file())
  var tlsPrivateKeyFile: String?

  @Option(help: ArgumentHelp("VersionTLS12, the default, or VersionTLS13.", valueName: "version"))
  var tlsMinVersion: String?

  @Option(
    help: ArgumentHelp("Comma-separated IANA names of the cipher suites for TLS 1.2.", valueName: "suites"))
  var tlsCipherSuites: String?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Serve logs, exec, attach and port forwarding. On by default.", valueName: "bool"))
  var enableDebuggingHandlers: BooleanArgument?

  @Option(
    help: ArgumentHelp(
      "Credentials that request the node's certificate while it has none.", valueName: "file"),
    completion: .file())
  var bootstrapKubeconfig: String?

  @Option(
    help: ArgumentHelp(
      "Where certificates are stored. Defaults to pki in --root-dir.", valueName: "directory"),
    completion: .directory)
  var certDir: String?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Renew the client certificate before it expires.", valueName: "bool"))
  var rotateCertificates: BooleanArgument?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Request the serving certificate from the cluster, and renew it.", valueName: "bool"))
  var rotateServerCertificates: BooleanArgument?

  func flags() throws -> [KubeletFlag] {
    [
      KubeletFlag("--address", "address", address),
      KubeletFlag("--port", "port", port),
      KubeletFlag("--healthz-port", "healthzPort", healthzPort),
      KubeletFlag("--client-ca-file", "authentication.x509.clientCAFile", clientCAFile),
      try KubeletFlag("--anonymous-auth", "authentication.anonymous.enabled", anonymousAuth),
      KubeletFlag("--authorization-mode", "authorization.mode", authorizationMode),
      KubeletFlag("--tls-cert-file", "tlsCertFile", tlsCertFile),
      KubeletFlag("--tls-private-key-file", "tlsPrivateKeyFile", tlsPrivateKeyFile),
      KubeletFlag("--tls-min-version", "tlsMinVersion", tlsMinVersion),
      KubeletFlag("--tls-cipher-suites", "tlsCipherSuites", list: tlsCipherSuites),
      try KubeletFlag("--enable-debugging-handlers", "enableDebuggingHandlers", enableDebuggingHandlers),
      KubeletFlag("--bootstrap-kubeconfig", nil, bootstrapKubeconfig),
      KubeletFlag("--cert-dir", nil, certDir),
      try KubeletFlag("--rotate-certificates", "rotateCertificates", rotateCertificates),
      try KubeletFlag("--rotate-server-certificates", "serverTLSBootstrap", rotateServerCertificates),
    ]
  }
}
