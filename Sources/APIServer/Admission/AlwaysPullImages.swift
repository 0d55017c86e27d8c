internal import Catalog
internal import KubeObject
internal import KubeSchema

/// Makes every pod pull its images, so that it needs credentials for a private image that its node already has.
///
/// Unlike upstream's plugin, this one also covers new ephemeral containers, which could otherwise run any such image.
struct AlwaysPullImages: AdmissionPlugin {
  private static let allLists = ["initContainers", "containers", "ephemeralContainers"]

  /// What a request must pull: the entries of some lists of the spec, except those with certain names.
  private struct Scope {
    var lists: [String] = []
    var exempt: Set<String> = []
  }

  var resources: [GroupResource]? { [.pods] }

  func mutate(_ pod: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    let scope = Self.scope(of: pod, request)
    pod.updateIfPresent("spec") { spec in
      for list in scope.lists {
        spec.updateEach(list) { entry in
          if list == "volumes" {
            entry.updateIfPresent("image") { $0["pullPolicy"] = "Always" }
          } else if !scope.exempt.contains(entry.string(at: "name")) {
            entry["imagePullPolicy"] = "Always"
          }
        }
      }
    }
  }

  /// A webhook may have changed a policy since `mutate`.
  func validate(_ pod: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let pod else { return }
    let scope = Self.scope(of: pod, request)
    for list in scope.lists {
      let field = list == "volumes" ? ["image", "pullPolicy"] : ["imagePullPolicy"]
      for (index, entry) in pod.array(at: "spec", list).enumerated() {
        guard let policy = entry.optionalValue(atPath: field), policy != "Always",
          !scope.exempt.contains(entry.string(at: "name"))
        else { continue }
        let path = field.reduce(FieldPath("spec").child(list).index(index)) { $0.child($1) }
        throw request.forbidden(pod, "\(FieldError.notSupported(path, policy, ["Always"]))")
      }
    }
  }

  private static func scope(of pod: JSONValue, _ request: AdmissionRequest) -> Scope {
    switch request.scope.subresource {
    case "":
      // The policy is immutable, so a pod from before the plugin could otherwise never be updated.
      if let old = request.old, images(of: pod).isSubset(of: images(of: old)) { return Scope() }
      return Scope(lists: allLists + ["volumes"])
    case "ephemeralcontainers":
      let existing = request.old?.array(at: "spec", "ephemeralContainers") ?? []
      return Scope(lists: ["ephemeralContainers"], exempt: Set(existing.map { $0.string(at: "name") }))
    default: return Scope()
    }
  }

  private static func images(of pod: JSONValue) -> Set<ExactText> {
    Set(allLists.flatMap { pod.array(at: "spec", $0) }.map { ExactText($0.string(at: "image")) })
  }
}
