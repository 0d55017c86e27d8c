import KubeObject
import KubeSchema

/// The encoding of a load's objects, in both directions. Patches are always JSON.
package enum LoadEncoding: String, CaseIterable, Sendable {
  case json, protobuf

  var contentType: String { self == .json ? "application/json" : "application/vnd.kubernetes.protobuf" }

  /// As client-go spells it for Kubernetes' own components.
  var accept: String { self == .json ? "application/json" : "application/vnd.kubernetes.protobuf, */*" }

  /// `json` is one of `LoadObjects`.
  func body(_ json: [UInt8], as kind: GroupVersionKind) -> [UInt8] {
    if self == .json { return json }
    guard let type = Schema.shared.type(of: kind),
      let bytes = try? Protobuf.envelope(JSONValue.parse(json), kind: kind, type: type)
    else { preconditionFailure("the load's own \(kind.kind) cannot be encoded") }
    return bytes
  }

  /// Empty if the response is no object.
  func resourceVersion(in body: [UInt8]) -> String {
    if self == .json { return (try? JSONTape(body))?.root["metadata"]?["resourceVersion"]?.string ?? "" }
    guard let envelope = try? Protobuf.open(body), let type = Schema.shared.type(of: envelope.kind) else {
      return ""
    }
    return ProtobufView(body[envelope.raw], type)["metadata"]?.text("resourceVersion") ?? ""
  }
}

extension GroupVersionKind {
  static let lease = GroupVersionKind(group: "coordination.k8s.io", version: "v1", kind: "Lease")

  static func core(_ kind: String) -> GroupVersionKind {
    GroupVersionKind(group: "", version: "v1", kind: kind)
  }
}
