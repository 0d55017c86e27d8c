import APILoadGenerator
import ArgumentParser
import CommandSupport
import Host
import KubeClient

extension APILoad.Workload: ExpressibleByArgument {}
extension LoadEncoding: ExpressibleByArgument {}

struct BenchAPICommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "bench-api",
    abstract: "Benchmark any Kubernetes API server.",
    discussion: """
      Workloads:
        create      each client creates ConfigMaps, one after another
        lease       each client renews its own Lease, as a kubelet does
        get         clients read one ConfigMap repeatedly
        fill        creates the missing pods of --objects; ignores --duration
        list        clients list all pods; --objects pods are created first
        watch-list  the same by watches with initial events
        watch       ConfigMap updates, timed until each watcher receives the event
        post        each client creates copies of --object at --path, one after another
        status      each client patches the status of its own pod, as a kubelet does
        apply       each client changes its own Deployment by server-side apply
        start       four writes for each operation: a pod, its binding, an Event and its status

      The clients share --connections HTTP/2 connections. Except with `post`, all objects are in the namespace \
      `bench`. Nothing is deleted afterwards.

      \(DurationArgument.help)
      """)

  @Argument(help: "Workload to run.")
  var workload: APILoad.Workload

  @Option(
    help: ArgumentHelp("Kubeconfig file. Defaults to $KUBECONFIG.", valueName: "file"), completion: .file())
  var kubeconfig: String?

  @Option(help: ArgumentHelp("API server URL. Overrides the kubeconfig.", valueName: "url"))
  var server: String?

  @Option(help: ArgumentHelp("Number of connections.", valueName: "count"))
  var connections = 8

  @Option(help: ArgumentHelp("Number of clients. Each has one request in flight.", valueName: "count"))
  var clients = 64

  @Option(help: ArgumentHelp("Number of watchers in the `watch` workload.", valueName: "count"))
  var watchers = 1000

  @Option(help: ArgumentHelp("Number of pods in `fill`, `list` and `watch-list`.", valueName: "count"))
  var objects = 10_000

  @Option(
    help: ArgumentHelp("JSON or YAML object for the `post` workload.", valueName: "file"), completion: .file()
  )
  var object: String?

  @Option(
    help: ArgumentHelp(
      "Collection for the `post` workload, such as /api/v1/namespaces/bench/pods.", valueName: "path"))
  var path: String?

  @Option(help: ArgumentHelp("Encoding of objects. `watch` and `post` take only JSON.", valueName: "format"))
  var encoding = LoadEncoding.json

  @Flag(help: "Accept compressed responses in the `list` workload.")
  var gzip = false

  @Option(help: ArgumentHelp("Total requests per second. 0 means no limit.", valueName: "number"))
  var rate = 0.0

  @Option(help: ArgumentHelp("Length of the measurement.", valueName: "duration"))
  var duration: DurationArgument = 10

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Output format. JSON is one object on standard output.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    for (option, value) in [("--connections", connections), ("--clients", clients), ("--watchers", watchers)]
    {
      guard value > 0 else { throw ValidationError("\(option) must be at least 1, not \(value)") }
    }
    guard (workload == .post) == (object != nil), (workload == .post) == (path != nil) else {
      throw ValidationError("the workload `post` needs --object and --path, and the others take neither")
    }
    guard encoding == .json || (workload != .watch && workload != .post) else {
      throw ValidationError("the workload `\(workload.rawValue)` takes only --encoding json")
    }
    guard !gzip || workload == .list else { throw ValidationError("only the workload `list` takes --gzip") }
    guard objects >= 0 else { throw ValidationError("--objects must not be negative") }
    guard rate >= 0, rate.isFinite else {
      throw ValidationError("--rate must be a number that is not negative")
    }
    guard duration.seconds > 0, duration.seconds < 1e6 else {
      throw ValidationError("--duration must be greater than 0 and less than 1000000")
    }
  }

  func run() async throws {
    var load = APILoad(
      try loadKubeconfig(), workload: workload, connections: connections, clients: clients,
      watchers: watchers,
      objects: objects, rate: rate, seconds: duration.seconds)
    (load.encoding, load.takesGzip) = (encoding, gzip)
    let report: APILoad.Report
    do {
      if let object, let path { load.template = try ObjectTemplate(file: object, path: path) }
      report = try await load.measure()
    } catch {
      throw CommandFailure("\(error)")
    }
    try output.print(report, text: report.text)
  }

  private func loadKubeconfig() throws -> KubeConfig {
    do {
      var config = try KubeConfig.load(path: kubeconfig)
      if let server {
        guard let address = ServerAddress(url: server) else {
          throw ValidationError("--server: '\(server)' is not a valid URL")
        }
        config.servers = [address]
      }
      return config
    } catch let error as KubeConfigError {
      throw CommandFailure("\(error)", status: .configuration)
    }
  }
}
