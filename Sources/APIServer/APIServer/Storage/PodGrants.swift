internal import KubeObject
internal import KubeSchema
internal import WatchCache

/// The parts of a stored pod from which the node authorizer learns what the pod's node may read. Most of a pod is
/// managed fields and status, and most of its updates change nothing else.
///
/// The numbers are those of the fields in Kubernetes' `generated.proto`.
struct PodGrants: Equatable {
  private static let kind = GroupVersionKind(group: "", version: "v1", kind: "Pod")
  private static let type = Schema.shared.type(of: kind)
  /// The name, the namespace, and the annotations, which tell a mirror pod.
  private static let metadataFields = [1, 3, 12]
  /// The names of the resource claims that were made for the pod.
  private static let statusFields = [15, 18]

  private let metadata: [ArraySlice<UInt8>]
  private let spec: ArraySlice<UInt8>
  private let status: [ArraySlice<UInt8>]

  /// Fails for a pod that is not stored as protobuf.
  init?(_ object: CachedObject) {
    let bytes = object.value
    guard let type = Self.type, let envelope = try? Protobuf.open(bytes, likely: Self.kind),
      envelope.kind == Self.kind
    else { return nil }
    let pod = ProtobufView(bytes[envelope.raw], type)
    guard let metadata = pod["metadata"], let spec = pod["spec"] else { return nil }
    self.metadata = metadata.encoded(fields: Self.metadataFields)
    self.spec = spec.bytes
    status = pod["status"]?.encoded(fields: Self.statusFields) ?? []
  }

  /// A pod with only those parts, or nil if they are damaged.
  var pod: JSONValue? {
    let message =
      Protobuf.field(1, Array(metadata.joined())[...]) + Protobuf.field(2, spec)
      + Protobuf.field(3, Array(status.joined())[...])
    return Self.type.flatMap { try? Protobuf.decode(message[...], as: $0) }
  }
}
