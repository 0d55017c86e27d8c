/// kube-apiserver's names for its post-start hooks, which probes exclude and dashboards show. Each reports
/// the checks of Tern that cover the same work.
enum UpstreamChecks {
  private static let hooks: KeyValuePairs<String, [String]> = [
    // The watch caches of the informers are those that load at the start. The others load on first use.
    "informer-sync": ["generic-apiserver-start-informers", "storage-readiness"],
    ".admissionregistration.k8s.io": ["start-apiserver-admission-initializer"],
    ".flowcontrol.apiserver.k8s.io": [
      "priority-and-fairness-config-consumer", "priority-and-fairness-filter",
    ],
    "crd-informer-synced": [
      "start-apiextensions-informers", "start-apiextensions-controllers", "crd-informer-synced",
    ],
    "poststarthook/bootstrap-controller": [
      "start-system-namespaces-controller", "start-cluster-authentication-info-controller",
      "start-service-ip-repair-controllers", "start-kubernetes-service-cidr-controller",
      "scheduling/bootstrap-system-priority-classes", "priority-and-fairness-config-producer",
    ],
    ".apiregistration.k8s.io": [
      "start-kube-aggregator-informers", "apiservice-registration-controller",
      "apiservice-status-remote-available-controller", "apiservice-discovery-controller",
      "apiservice-openapi-controller", "apiservice-openapiv3-controller",
    ],
    "autoregister-completion": [
      "kube-apiserver-autoregistration", "apiservice-status-local-available-controller",
    ],
  ]

  /// The hooks for which `checks` has a counterpart.
  static func aliases(of checks: [HealthChecks.Check]) -> [HealthChecks.Check] {
    hooks.flatMap { source, names -> [HealthChecks.Check] in
      // A source is the name of a check, or the group of the resources that informers watch.
      let sources = checks.filter {
        source.hasPrefix(".") ? $0.name.hasSuffix(source) : $0.name.hasPrefix(source)
      }
      return sources.isEmpty
        ? [] : names.map { HealthChecks.Check("poststarthook/" + $0, summarizing: sources) }
    }
  }
}
