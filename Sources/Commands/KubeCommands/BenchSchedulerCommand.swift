import ArgumentParser
import CommandSupport
import Host
import Scheduler

extension SchedulerBenchmark.PodKind: ExpressibleByArgument {}

struct BenchSchedulerCommand: ParsableCommand {
  private struct Report: Encodable {
    var kind: String
    var nodes: Int
    var pods: Int
    var groupSize: Int
    var bound: Int
    var seconds: Double
    var cpuSeconds: Double
    var podsPerSecond: Double

    var text: String {
      "\(bound) of \(pods) \(kind) pods bound to \(nodes) nodes in \(Int(seconds * 1000)) ms: "
        + "\(Int(podsPerSecond)) pods/s"
    }
  }

  static let configuration = CommandConfiguration(
    commandName: "bench-scheduler",
    abstract: "Benchmark the scheduler alone, without an API server.",
    discussion: """
      The scheduler reads, queues and places generated pods in one thread, and every binding succeeds at once. \
      The nodes are in three zones, and each has room for 110 pods.

      Kinds of pods:
        plain          requests and nothing else
        replicas       pods of ReplicaSets, spread over nodes and zones by default
        spread         a required topology spread constraint over zones
        anti-affinity  no two pods of a group on one node
      """)

  @Option(help: ArgumentHelp("Number of nodes.", valueName: "count"))
  var nodes = 5000

  @Option(help: ArgumentHelp("Number of pods.", valueName: "count"))
  var pods = 30_000

  @Option(help: ArgumentHelp("Kind of pods.", valueName: "kind"))
  var kind = SchedulerBenchmark.PodKind.plain

  @Option(help: ArgumentHelp("Number of pods with the same labels, as in one workload.", valueName: "count"))
  var groupSize = 1000

  @Option(help: ArgumentHelp("KubeSchedulerConfiguration file.", valueName: "file"), completion: .file())
  var config: String?

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Output format. JSON is one object on standard output.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    for (option, value) in [("--nodes", nodes), ("--pods", pods), ("--group-size", groupSize)] {
      guard (1...1_000_000).contains(value) else {
        throw ValidationError("\(option) must be from 1 to 1000000, not \(value)")
      }
    }
  }

  func run() throws {
    var benchmark = SchedulerBenchmark(
      nodes: nodes, pods: pods, kind: kind, groupSize: groupSize,
      configuration: try SchedulerConfiguration(path: config))
    let (start, cpuStart) = (Clocks.monotonicSeconds(), Clocks.cpuSeconds())
    let bound = benchmark.run()
    let seconds = max(Clocks.monotonicSeconds() - start, 1e-9)
    let report = Report(
      kind: kind.rawValue, nodes: nodes, pods: pods, groupSize: groupSize, bound: bound, seconds: seconds,
      cpuSeconds: Clocks.cpuSeconds() - cpuStart, podsPerSecond: Double(bound) / seconds)
    try output.print(report, text: report.text)
  }
}
