package import ArgumentParser
package import KubeClient

/// How a component reaches the API servers.
package struct ConnectionOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Kubeconfig with the server and credentials. Defaults to KUBECONFIG, ~/.kube/config or the pod's own.",
      valueName: "file"), completion: .file())
  package var kubeconfig: String?

  @Option(
    help: ArgumentHelp(
      "Comma-separated URLs of API servers, in place of the kubeconfig's.", valueName: "urls"))
  package var master: String?

  @Option(
    name: .customLong("kube-api-qps"),
    help: ArgumentHelp("Requests a second, apart from watches. 0 or less is no limit.", valueName: "rate"))
  package var qps = 0.0

  @Option(
    name: .customLong("kube-api-burst"),
    help: ArgumentHelp("Requests at once with --kube-api-qps.", valueName: "count"))
  package var burst = 100

  package init() {}

  package func config() throws -> KubeConfig {
    let servers = try master?.split(separator: ",").map { url in
      guard let server = ServerAddress(url: String(url)) else {
        throw ValidationError("--master: expected a URL such as https://127.0.0.1:6443, not '\(url)'")
      }
      return server
    }
    var config = try KubeConfig.load(path: kubeconfig)
    if let servers, !servers.isEmpty { config.servers = servers }
    return config
  }

  package func rateLimit() throws -> (rate: Double, burst: Int)? {
    guard qps <= 0 || (0.001...1e9).contains(qps) else {
      throw ValidationError("--kube-api-qps must be at least 0.001, or 0 for no limit, not \(qps)")
    }
    guard qps > 0 else { return nil }
    guard burst > 0 else { throw ValidationError("--kube-api-burst must be positive, not \(burst)") }
    return (qps, burst)
  }
}
