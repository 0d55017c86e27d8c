import ControllerRuntime
import KubeObject
import KubeTypes

/// The keys are spelled out, because other releases read them.
func node(_ name: String, report: String? = "", label: String? = nil, isUnreachable: Bool = false) -> Node {
  .with { node in
    node.metadata.name = name
    node.metadata.resourceVersion = "1"
    node.metadata.annotations["tern.dev/neighbors"] = report
    node.metadata.labels["tern.dev/silent"] = label
    node.status.conditions = [.with { ($0.type, $0.status) = ("Ready", isUnreachable ? .unknown : .true) }]
  }
}

func listing(_ nodes: [Node]) -> WatchUpdate { .replace(nodes.map(\.packed), resourceVersion: "1") }

extension [ComponentOutput] {
  var requests: [APIRequest] { compactMap { if case .send(_, let request, _) = $0 { request } else { nil } } }
}
