import ArgumentParser
import ClusterControl
import CommandSupport
import LocalNodes
import StoreConfiguration

struct DownCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "down",
    abstract: "Stop the cluster that `tern up` started.",
    discussion: """
      The cluster is found through its data directory, so pass the same --config or --data-dir as to `tern \
      up`. Members transfer leadership and shut down gracefully. A server that has not stopped after 15 \
      seconds (20 for a detached cluster) is killed. Data is kept. It fails in a directory that has no cluster.

      Of real nodes it removes every process, mount, link, route, packet filter rule and cgroup, also if \
      `tern up` was killed.
      """)

  @OptionGroup var cluster: ClusterOptions

  func run() throws {
    let directory = try ClusterShutdown.run(cluster.selection)
    try NodeHost(dataDirectory: directory).removeAll()
  }
}
