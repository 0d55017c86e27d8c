internal import KubeObject

/// What a node may know of other nodes' pods: enough to enforce network policies, and no environment, command,
/// annotation or name of a Secret. A list or watch asks for it with a parameter that upstream ignores.
///
/// The numbers are those of the fields in Kubernetes' `generated.proto`.
enum PodAddresses {
  static let parameter = WellKnownParameter.onlyAddresses
  static let subresource = "addresses"

  /// Returns the reduced pod in protobuf.
  static func message(of pod: ProtobufView) -> [UInt8] {
    // Name, namespace, uid and labels.
    let metadata = fields([1, 3, 5, 11], of: pod["metadata"])
    // The name, ports and restart policy of each.
    func containers(_ name: String, _ number: Int) -> [UInt8] {
      (pod["spec"]?.list(name) ?? []).flatMap { Protobuf.field(number, fields([1, 6, 24], of: $0)[...]) }
    }
    // Between them are the node's name and `hostNetwork`.
    let spec =
      containers("containers", 2) + fields([10, 11], of: pod["spec"]) + containers("initContainers", 20)
    // The phase, the condition that tells whether the pod still has its addresses, and those.
    var status = fields([1], of: pod["status"])
    for condition in pod["status"]?.list("conditions") ?? []
    where condition.text("type") == "PodReadyToStartContainers" {
      status += Protobuf.field(2, fields([1, 2], of: condition)[...])
    }
    status += fields([6, 12], of: pod["status"])
    return Protobuf.field(1, metadata[...]) + Protobuf.field(2, spec[...]) + Protobuf.field(3, status[...])
  }

  private static func fields(_ numbers: [Int], of message: ProtobufView?) -> [UInt8] {
    Array((message?.encoded(fields: numbers) ?? []).joined())
  }
}
