internal import Catalog
internal import KubeObject
internal import KubeSchema

/// Pods stay for five minutes on a node that has gone silent, unless they say otherwise.
struct DefaultTolerationSeconds: AdmissionPlugin {
  var resources: [GroupResource]? { [.pods] }

  func mutate(_ pod: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.scope.subresource.isEmpty else { return }
    var tolerations = pod.array(at: "spec", "tolerations")
    let given = tolerations.count
    for key in ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"] {
      let isTolerated = tolerations[..<given].contains { toleration in
        ["", key].contains(toleration.string(at: "key"))
          && ["", "NoExecute"].contains(toleration.string(at: "effect"))
      }
      guard !isTolerated else { continue }
      tolerations.append([
        "key": .string(key), "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300,
      ])
    }
    if tolerations.count > given { pod.set("spec", "tolerations", to: .array(tolerations)) }
  }
}
