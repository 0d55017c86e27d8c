internal import Host
internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import MachineState
internal import MachineUpgrade

/// The cluster's machines, as the API has them.
struct NodeFacts: Sendable {
  struct Node: Sendable {
    var name: String
    var address: IPAddress?
    var kubeletPort = NodePort.kubelet
    /// Why it is not ready, or nil if it is.
    var unreadiness: String?
    var running: String?
    var installed: String?
    /// Its internal addresses, or the external ones if its cloud lists no others.
    var addresses: [IPAddress] = []
    var podRanges: [CIDR] = []
    var vxlanPort = Overlay.port
    var drain: DrainState?
    var isArbiter = false
    var isSilent = false
    /// Whether it has a fencing promise for its present boot.
    var hasPromise = false
    /// Whether it still waits for a cloud controller manager.
    var isUninitialized = false
    /// Whether it has joined with `--cloud-provider=external`.
    var usesExternalCloud = false
    var hasProviderID = false
  }

  var ownName: String
  /// Without simulated ones.
  var nodes: [Node] = []
  var simulatedCount = 0
  /// Why they could not be listed.
  var failure: String?
  /// Of tern-watchdog.service on this machine.
  var isWatchdogEnabled = false
  /// Whether the API denies Tern's cloud controller manager its work. Only a master can tell.
  var isCloudManagerDenied = false

  private static let namesShown = 5

  var findings: [Finding] {
    guard let failure else {
      let checks: [[Finding]] = [readiness, drains, fencing, cloud, versions]
      return [Finding(.ok, "api", "it responds")] + checks.flatMap(\.self)
    }
    return [
      Finding(
        .error, "api", "cannot list the nodes: \(failure)",
        remedy: "Cure the other errors first, here and on the masters: the API needs the store's quorum.")
    ]
  }

  private static func names(of nodes: [Node]) -> String {
    nodes.prefix(namesShown).map(\.name).listed
      + (nodes.count > namesShown ? " and \(nodes.count - namesShown) more" : "")
  }

  private var readiness: [Finding] {
    var findings: [Finding] = []
    let own = nodes.first { $0.name == ownName }
    if let cause = own == nil ? "it is not registered" : own?.unreadiness {
      findings.append(
        Finding(
          .error, "nodes", "this machine's node is not ready: \(cause)",
          remedy: "Cure the other errors first. `journalctl -u tern` has the kubelet's log."))
    }
    let others = nodes.filter { $0.name != ownName && $0.unreadiness != nil && $0.drain != .drained }
    if !others.isEmpty {
      findings.append(
        Finding(
          .warning, "nodes", "not ready: \(Self.names(of: others))",
          remedy:
            "Run `tern doctor` there. If the machine is gone, remove it with `kubectl delete node`, or a master "
            + "with `tern member remove`."))
    }
    let silent = nodes.filter { $0.isSilent && $0.unreadiness == nil }
    if !silent.isEmpty {
      findings.append(
        Finding(
          .warning, "nodes", "ready, but silent to other nodes and so avoided: \(Self.names(of: silent))",
          remedy: "If that lasts, allow pings between the nodes, or leave the node to its Lease:\n"
            + "kubectl annotate node NAME tern.dev/watched=false"))
    }
    let simulated = simulatedCount == 0 ? "" : ", apart from \(simulatedCount) labeled as simulated"
    let ready = nodes.filter { $0.unreadiness == nil }
    return findings.orPassed("nodes", "\(ready.count) of \(nodes.count) are ready" + simulated)
  }

  private var drains: [Finding] {
    nodes.filter { $0.drain != nil }.map { node in
      Finding(
        .warning, "drain",
        node.drain == .drained ? "\(node.name) is drained" : "\(node.name) is partly drained",
        remedy: "When its maintenance is over, run this on a master:\ntern undrain \(node.name)")
    }
  }

  private var fencing: [Finding] {
    guard isWatchdogEnabled, let own = nodes.first(where: { $0.name == ownName }) else { return [] }
    guard !own.hasPromise else { return [Finding(.ok, "fencing", "this node fences itself")] }
    return [
      Finding(
        .warning, "fencing", "tern-watchdog is enabled, but this node has not promised to fence itself",
        remedy: "Start the unit if it is stopped. Otherwise `journalctl -u tern-watchdog` says why.")
    ]
  }

  private var cloud: [Finding] {
    var findings: [Finding] = []
    let waiting = nodes.filter(\.isUninitialized)
    if !waiting.isEmpty {
      findings.append(
        Finding(
          .warning, "cloud", "no cloud controller manager has initialized \(Self.names(of: waiting))",
          remedy:
            "Such a node gets no ordinary pods. Install your cloud's controller manager, or read its log."))
    }
    // The cloud's manager and the kubelet of such a node keep overwriting each other's addresses.
    let unmanaged = nodes.filter {
      !$0.isArbiter && !$0.usesExternalCloud && !$0.hasProviderID && !$0.isUninitialized
    }
    if !unmanaged.isEmpty, nodes.contains(where: \.usesExternalCloud) {
      findings.append(
        Finding(
          .warning, "cloud",
          "set up without --cloud-provider=external, unlike other nodes: \(Self.names(of: unmanaged))",
          remedy:
            "Such a node gets no provider ID or zone. Add the flag to the arguments of `node` in its machine.yaml, "
            + "restart tern.service there, and then run:\n"
            + "kubectl label node NAME \(ExternalCloud.label)=true\n"
            + "kubectl taint node NAME \(ExternalCloud.uninitializedTaint)=true:NoSchedule"))
    }
    if isCloudManagerDenied {
      findings.append(
        Finding(
          .error, "cloud", "Tern's cloud controller manager may not give addresses to LoadBalancers",
          remedy:
            "A restart restores the ClusterRole and ClusterRoleBinding tern:cloud-controller-manager:\nsystemctl restart tern"
        ))
    }
    return findings
  }

  private var versions: [Finding] {
    let reporting = nodes.filter { $0.running != nil }
    let groups = Dictionary(grouping: reporting) { $0.running ?? "" }.sorted { $0.key < $1.key }
    guard let version = groups.first?.key else { return [] }
    var findings: [Finding] = []
    let remedy = "Install one version on all machines, and run `tern upgrade` on a master."
    let waiting = reporting.filter { $0.installed != nil && $0.installed != $0.running }
    if groups.count > 1 {
      let text = groups.prefix(Self.namesShown).map { "\($0.key) on \(Self.names(of: $0.value))" }
      findings.append(
        Finding(.warning, "versions", "they differ: \(text.joined(separator: "; "))", remedy: remedy))
    } else if !waiting.isEmpty {
      let text =
        "another version than \(version) is installed, but not running, on \(Self.names(of: waiting))"
      findings.append(Finding(.warning, "versions", text, remedy: remedy))
    }
    let broken = reporting.filter { $0.installed == nil }
    if !broken.isEmpty {
      findings.append(
        Finding(
          .error, "versions", "the installed program does not run on \(Self.names(of: broken))",
          remedy: "Install the package there again, before the machine or its service restarts."))
    }
    return findings.orPassed("versions", "all machines run \(version)")
  }
}

extension NodeFacts.Node {
  /// Nil for a simulated node, whose address belongs to no machine.
  init?(_ node: JSONValue) {
    guard !node.isSimulatedNode else { return nil }
    let report = UpgradeAnnotations(node: node)
    self.init(name: node.string(at: "metadata", "name"), running: report.running, installed: report.installed)
    let listed = node.array(at: "status", "addresses")
    var entries = listed.filter { $0.string(at: "type") == "InternalIP" }
    if entries.isEmpty { entries = listed.filter { $0.string(at: "type") == "ExternalIP" } }
    addresses = entries.prefix(2).compactMap { IPAddress($0.string(at: "address")) }
    address = addresses.first
    drain = DrainState(node: node)
    isUninitialized = node.array(at: "spec", "taints").contains {
      $0.string(at: "key") == ExternalCloud.uninitializedTaint
    }
    usesExternalCloud = node.labels[ExternalCloud.label] != nil
    hasProviderID = !node.string(at: "spec", "providerID").isEmpty
    isArbiter = KubeTypes.Node(node).isArbiter
    isSilent = node.labels[NodeSilence.label] != nil
    let promise = node.string(at: "metadata", "annotations", FencingKey.promise).split(separator: " ")
    hasPromise = promise.count > 1 && String(promise[1]) == node.string(at: "status", "nodeInfo", "bootID")
    podRanges = isArbiter ? [] : node.strings(at: "spec", "podCIDRs").compactMap { CIDR($0) }
    vxlanPort = Overlay.port(reported: node.annotations[NodeNetworkKey.vxlanPort]?.string)
    let port = node["status"]?["daemonEndpoints"]?["kubeletEndpoint"]?["Port"]?.int
    if let port, (1...65535).contains(port) { kubeletPort = port }
    let ready = node.array(at: "status", "conditions").first { $0.string(at: "type") == "Ready" }
    guard ready?.string(at: "status") != "True" else { return }
    unreadiness =
      String((ready?.string(at: "message") ?? "it has no status").prefix(300)).escapingControlCharacters
  }
}
