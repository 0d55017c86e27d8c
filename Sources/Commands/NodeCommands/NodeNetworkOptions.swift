import ArgumentParser
import KubeObject
import MachineIdentity

/// The node on which `tern node-network` or `tern dns` runs, and the cluster's pod network.
struct NodeNetworkOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Name of this machine's Node. Defaults to the host name.", valueName: "name"))
  var hostnameOverride: String?

  @Option(
    help: ArgumentHelp(
      "Comma-separated ranges of all pod addresses. Defaults to the pod CIDRs of the nodes.",
      valueName: "cidrs"))
  var clusterCidr = ""

  func nodeName() throws -> String { try MachineIdentity.nodeName(override: hostnameOverride) }

  func clusterRanges() throws -> [CIDR] {
    try clusterCidr.split(separator: ",").map { text in
      guard let range = CIDR(String(text)) else {
        throw ValidationError("--cluster-cidr: expected a range such as 10.244.0.0/16, not '\(text)'")
      }
      return range
    }
  }
}
