internal import KubeObject

/// Which of a pod's containers a request means.
enum PodContainers {
  /// The one that is named, or the only one. Throws 400 where that isn't clear.
  static func choose(_ name: String, of pod: JSONValue) throws(APIStatus) -> String {
    let all = ["initContainers", "containers", "ephemeralContainers"].flatMap { names(pod, $0) }
    guard name.isEmpty else {
      if all.contains(where: { exactly($0, name) }) { return name }
      throw .badRequest("container \(name) is not valid for pod \(pod.name)")
    }
    let main = names(pod, "containers")
    if main.count == 1 { return main[0] }
    let choice = main.isEmpty ? "" : ", choose one of: [\(all.joined(separator: " "))]"
    throw .badRequest("a container name must be specified for pod \(pod.name)\(choice)")
  }

  private static func names(_ pod: JSONValue, _ list: String) -> [String] {
    (pod.at("spec", list)?.array ?? []).compactMap { $0["name"]?.string }
  }
}
