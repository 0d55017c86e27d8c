import ArgumentParser
import ClusterControl
import CommandSupport
import Console
import Glibc
import Host
import StoreConfiguration

struct DownCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "down",
    abstract: "Stop the cluster that \(ProgramName.quoting("up")) started.",
    discussion: """
      The cluster is found through its data directory, so pass the same --config or --data-dir as to \
      \(ProgramName.quoting("up")). Members transfer leadership and shut down gracefully. A server that has not stopped after 15 \
      seconds (20 for a detached cluster) is killed. Data is kept. It fails in a directory that has no cluster.
      """)

  @OptionGroup var cluster: ClusterOptions

  func run() throws {
    let directory = try ClusterShutdown.run(cluster.selection)
    // The file of `NodeHost`, which the programs without Kubernetes cannot import.
    guard access(directory + "/tern.network", F_OK) == 0 else { return }
    Message.print("this cluster has had real nodes; run `tern down` to remove what is left of them")
  }
}
