/// The value of `--controllers`: `*` enables all, `name` enables one and `-name` disables it. As upstream, the first
/// mention of a controller counts.
package struct ControllerSelection: Sendable {
  package struct UnknownName: Error, CustomStringConvertible {
    package let name: String

    package var description: String {
      "'\(name)' is not a known controller; valid names are \(AllControllers.names.joined(separator: ", "))"
    }
  }

  /// Upstream's names from before 1.28, which it still accepts.
  private static let aliases: [String: String] = [
    "attachdetach": "persistentvolume-attach-detach", "bootstrapsigner": "bootstrap-signer",
    "csrapproving": "certificatesigningrequest-approving", "csrcleaner": "certificatesigningrequest-cleaner",
    "csrsigning": "certificatesigningrequest-signing", "endpoint": "endpoints",
    "endpointslicemirroring": "endpointslice-mirroring", "garbagecollector": "garbage-collector",
    "horizontalpodautoscaling": "horizontal-pod-autoscaler", "nodeipam": "node-ipam",
    "nodelifecycle": "node-lifecycle", "podgc": "pod-garbage-collector",
    "pv-protection": "persistentvolume-protection", "pvc-protection": "persistentvolumeclaim-protection",
    "resource-claim-controller": "resourceclaim", "root-ca-cert-publisher": "root-ca-certificate-publisher",
    "route": "node-route", "service": "service-lb", "storage-version-gc": "storageversion-garbage-collector",
    "svm": "storage-version-migrator", "tokencleaner": "token-cleaner",
  ]

  /// Upstream's controllers that Tern does not have. Command lines such as kubeadm's name some of them.
  private static let unsupportedNames = Set(
    [
      "bootstrap-signer", "cloud-node-lifecycle", "kube-apiserver-serving-clustertrustbundle-publisher",
      "legacy-serviceaccount-token-cleaner", "node-route", "podgroup-protection", "resourcepoolstatusrequest",
      "selinux-warning", "service-lb", "storageversion-garbage-collector", "token-cleaner",
      "validatingadmissionpolicy-status",
    ].map { $0 + "-controller" })

  private var includesAll = false
  private var choices: [String: Bool] = [:]

  package init(_ items: [String]) throws(UnknownName) {
    for item in items.flatMap({ $0.split(separator: ",") }) {
      guard item != "*" else {
        includesAll = true
        continue
      }
      let isEnabled = item.first != "-"
      let given = String(item.dropFirst(isEnabled ? 0 : 1))
      let candidates = [given, (Self.aliases[given] ?? given) + "-controller"]
      guard
        let name = candidates.first(where: {
          AllControllers.names.contains($0) || Self.unsupportedNames.contains($0)
        })
      else { throw UnknownName(name: given) }
      choices[name] = choices[name] ?? isEnabled
    }
  }

  /// Controllers that were enabled by name, and that Tern does not have.
  package var unsupported: [String] { Self.unsupportedNames.filter { choices[$0] == true }.sorted() }

  package func includes(_ name: String) -> Bool {
    // Whoever has turned off upstream's eviction does not want an earlier one.
    choices[name]
      ?? (includesAll && (name != "lost-node-eviction-controller" || includes("taint-eviction-controller")))
  }
}
