/// The format of a response: its encoding, and the shape that the object is converted to first.
struct ResponseFormat: Sendable, Hashable {
  enum Encoding: Sendable, Hashable {
    case json
    case yaml
    case protobuf

    var subtype: String {
      switch self {
      case .json: "json"
      case .yaml: "yaml"
      case .protobuf: "vnd.kubernetes.protobuf"
      }
    }

    var mediaType: String {
      switch self {
      case .json: "application/json"
      case .yaml: "application/yaml"
      case .protobuf: "application/vnd.kubernetes.protobuf"
      }
    }
  }

  enum Shape: Sendable, Hashable {
    case object
    /// `as=Table`, of meta.k8s.io in this version.
    case table(version: String)
    /// `as=PartialObjectMetadata` or `as=PartialObjectMetadataList`.
    case metadata(version: String)
    /// What `PodAddresses` leaves of a pod. The encoding is never one for people.
    case addresses
  }

  var encoding: Encoding
  var shape: Shape
  var isPretty: Bool
  /// Managed fields may be left out, where that is cheap.
  var omitsManagedFields = false

  init(encoding: Encoding, shape: Shape = .object, isPretty: Bool = false) {
    self.encoding = encoding
    self.shape = shape
    self.isPretty = isPretty
  }

  /// For an answer's `Content-Type`; events of a watch are a stream of them.
  func contentType(stream: Bool) -> String {
    switch encoding {
    case .json, .yaml: encoding.mediaType
    case .protobuf: stream ? encoding.mediaType + ";stream=watch" : encoding.mediaType
    }
  }
}
