internal import HTTP
internal import KubeObject
internal import RemoteCommand

/// The conversations with a container or pod that a kubelet offers to those who upgrade their connection.
enum KubeletStream {
  case exec, attach, portForward

  /// The path and query to ask of the kubelet. Throws 400 for a pod that has no such container.
  func target(_ pod: JSONValue, _ query: RequestQuery) throws(APIStatus) -> String {
    var items: [QueryItem] = []
    let place: String
    switch self {
    case .exec, .attach:
      let container = try PodContainers.choose(query["container"] ?? "", of: pod)
      place = "/\(self == .exec ? "exec" : "attach")/\(pod.namespace)/\(pod.name)/\(container)"
      for (name, kubelets) in [("stdin", "input"), ("stdout", "output"), ("stderr", "error"), ("tty", "tty")]
      where query.flag(name) { items.append((kubelets, "1")) }
      if self == .exec { items += query.all("command").map { ("command", $0) } }
    case .portForward:
      place = "/portForward/\(pod.namespace)/\(pod.name)"
      let ports = try query.ports().map { String($0) }
      if !ports.isEmpty { items.append(("port", ports.joined(separator: ","))) }
    }
    return items.isEmpty ? place : place + "?" + RequestQuery.encode(items)
  }

  /// Returns nil if the request can be relayed as it is: its protocol is one that runtimes speak, or the node
  /// translates it itself.
  func translation(of request: WebRequest, _ query: RequestQuery, for node: JSONValue) -> StreamTranslation? {
    guard !node.strings(at: "status", "declaredFeatures").contains(StreamTranslation.nodeFeature) else {
      return nil
    }
    if self == .portForward { return StreamTranslation(portForward: request) }
    let options = StreamOptions(
      stdin: query.flag("stdin"), stdout: query.flag("stdout"), stderr: query.flag("stderr"),
      tty: query.flag("tty"))
    return StreamTranslation(command: request, options: options)
  }

  static func nodeName(of pod: JSONValue) throws(APIStatus) -> String {
    guard let name = pod.at("spec", "nodeName")?.string, !name.isEmpty else {
      throw .badRequest("pod \(pod.name) does not have a host assigned")
    }
    return name
  }
}
