internal import KubeObject
internal import KubeSchema

/// A new node takes no pods until a controller has seen that it is ready.
struct TaintNodesByCondition: AdmissionPlugin {
  private static let key = "node.kubernetes.io/not-ready"

  var resources: [GroupResource]? { [.nodes] }

  func mutate(_ node: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation else { return }
    let taints = node.array(at: "spec", "taints")
    let isThere = taints.contains {
      $0.string(at: "key") == Self.key && $0.string(at: "effect") == "NoSchedule"
    }
    guard !isThere else { return }
    let taint: JSONValue = ["key": .string(Self.key), "effect": "NoSchedule"]
    node.set("spec", "taints", to: .array(taints + [taint]))
  }
}
