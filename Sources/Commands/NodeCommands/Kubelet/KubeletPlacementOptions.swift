import ArgumentParser

struct KubeletPlacementOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "`static` gives Guaranteed pods CPUs of their own. Defaults to none.", valueName: "policy"))
  var cpuManagerPolicy: String?

  @Option(help: ArgumentHelp("Options of that policy, as full-pcpus-only=true.", valueName: "list"))
  var cpuManagerPolicyOptions: String?

  @Option(help: ArgumentHelp("The CPUs that are reserved for the system, as 0-1,4.", valueName: "list"))
  var reservedCpus: String?

  @Option(
    help: ArgumentHelp(
      "Aligns CPUs and devices on NUMA nodes: best-effort, restricted or single-numa-node. Defaults to none.",
      valueName: "policy"))
  var topologyManagerPolicy: String?

  @Option(help: ArgumentHelp("Options of that policy, as prefer-closest-numa-nodes=true.", valueName: "list"))
  var topologyManagerPolicyOptions: String?

  @Option(
    help: ArgumentHelp("What is aligned as a whole: container, the default, or pod.", valueName: "scope"))
  var topologyManagerScope: String?

  func flags() throws -> [KubeletFlag] {
    [
      KubeletFlag("--cpu-manager-policy", "cpuManagerPolicy", cpuManagerPolicy),
      try KubeletFlag(
        "--cpu-manager-policy-options", "cpuManagerPolicyOptions", pairs: cpuManagerPolicyOptions),
      KubeletFlag("--reserved-cpus", "reservedSystemCPUs", reservedCpus),
      KubeletFlag("--topology-manager-policy", "topologyManagerPolicy", topologyManagerPolicy),
      try KubeletFlag(
        "--topology-manager-policy-options", "topologyManagerPolicyOptions",
        pairs: topologyManagerPolicyOptions),
      KubeletFlag("--topology-manager-scope", "topologyManagerScope", topologyManagerScope),
    ]
  }
}
