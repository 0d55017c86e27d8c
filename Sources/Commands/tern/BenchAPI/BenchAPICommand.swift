import ArgumentParser
import KubeClient

struct BenchAPICommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "bench-api",
    abstract: "Measure any Kubernetes API server.",
    discussion: """
      Workloads:
        create  new ConfigMaps, one after the other by each client
        lease   each client renews a Lease of its own, as kubelets do
        get     one ConfigMap, again and again
        fill    --objects pods, those that aren't there yet; then it ends, whatever --duration says
        list    all pods; --objects of them are made first
        watch   --watchers follow the ConfigMaps that --clients change; timed until each has the event

      Clients share --connections connections of HTTP/2. All objects are in the namespace `bench`, which stays.
      """)

  enum Workload: String, CaseIterable, ExpressibleByArgument, Sendable {
    case create, lease, get, fill, list, watch
  }

  @Argument(help: "What to do.")
  var workload: Workload

  @Option(help: ArgumentHelp("The kubeconfig; $KUBECONFIG when it is left out.", valueName: "file"))
  var kubeconfig: String?

  @Option(help: ArgumentHelp("Another server than the one in it.", valueName: "url"))
  var server: String?

  @Option(help: "How many connections.")
  var connections = 8

  @Option(help: "How many clients; each has one request under way at a time.")
  var clients = 64

  @Option(help: "How many watchers; `watch` only.")
  var watchers = 1000

  @Option(help: "How many objects there are to be, of `fill` and `list`.")
  var objects = 10_000

  @Option(help: ArgumentHelp("Requests a second, of all clients; 0: as many as can be.", valueName: "number"))
  var rate = 0.0

  @Option(help: ArgumentHelp("How long to measure.", valueName: "seconds"))
  var duration = 10.0

  @Option(help: "text or json; json goes to standard output as one object.")
  var output = OutputFormat.text

  func validate() throws {
    guard connections > 0, clients > 0, watchers > 0, objects >= 0, duration > 0, duration < 1e6,
      rate >= 0
    else {
      throw ValidationError("numbers must be more than 0")
    }
  }

  func run() async throws {
    let config: KubeConfig
    do {
      var found = try KubeConfig.load(path: kubeconfig)
      if let server {
        guard let address = ServerAddress(url: server) else {
          throw ValidationError("--server: '\(server)' is no URL")
        }
        found.servers = [address]
      }
      config = found
    } catch let error as KubeConfigError {
      StandardError.print("\(error)")
      throw ExitCode.configuration
    }
    let run = APILoad(
      config, workload: workload, connections: connections, clients: clients, watchers: watchers,
      objects: objects, rate: rate, seconds: duration)
    let report: APILoad.Report
    do {
      report = try await run.measure()
    } catch {
      StandardError.print("\(error)")
      throw ExitCode.failure
    }
    switch output {
    case .text: StandardOutput.print(report.text)
    case .json: try StandardOutput.print(JSONText.encode(report))
    }
  }
}
