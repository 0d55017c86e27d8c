internal import Catalog
package import KubeObject
package import KubeSchema

/// Gives pods a time for which they stay on a node that is not ready or has gone silent, unless they have one.
package struct DefaultTolerationSeconds: Sendable {
  package var notReady: Int64 = 300
  package var unreachable: Int64 = 300

  package init() {}
}

extension DefaultTolerationSeconds: AdmissionPlugin {
  package var resources: [GroupResource]? { [.pods] }

  package func mutate(_ pod: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.scope.subresource.isEmpty else { return }
    var tolerations = pod.array(at: "spec", "tolerations")
    let given = tolerations.count
    let defaults = [
      ("node.kubernetes.io/not-ready", notReady), ("node.kubernetes.io/unreachable", unreachable),
    ]
    for (key, seconds) in defaults {
      let isTolerated = tolerations[..<given].contains { toleration in
        ["", key].contains(toleration.string(at: "key"))
          && ["", "NoExecute"].contains(toleration.string(at: "effect"))
      }
      guard !isTolerated else { continue }
      tolerations.append([
        "key": .string(key), "operator": "Exists", "effect": "NoExecute",
        "tolerationSeconds": .integer(seconds),
      ])
    }
    if tolerations.count > given { pod.set("spec", "tolerations", to: .array(tolerations)) }
  }
}
