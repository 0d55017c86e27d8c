package import KubeObject

/// In which form an answer leaves: the encoding, and what is made of the object before.
package struct AnswerForm: Sendable, Hashable {
  package enum Encoding: Sendable, Hashable {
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

    package var mediaType: String {
      switch self {
      case .json: "application/json"
      case .yaml: "application/yaml"
      case .protobuf: "application/vnd.kubernetes.protobuf"
      }
    }
  }

  package enum Shape: Sendable, Hashable {
    case object
    /// `as=Table`, of meta.k8s.io in this version.
    case table(version: String)
    /// `as=PartialObjectMetadata` or `as=PartialObjectMetadataList`.
    case metadata(version: String)
  }

  package var encoding: Encoding
  package var shape: Shape
  package var isPretty: Bool

  package init(encoding: Encoding, shape: Shape = .object, isPretty: Bool = false) {
    self.encoding = encoding
    self.shape = shape
    self.isPretty = isPretty
  }

  /// For an answer's `Content-Type`; events of a watch are a stream of them.
  package func contentType(stream: Bool) -> String {
    switch encoding {
    case .json, .yaml: encoding.mediaType
    case .protobuf: stream ? encoding.mediaType + ";stream=watch" : encoding.mediaType
    }
  }
}

/// What an endpoint can answer with.
package struct Offer: Sendable {
  package enum Shapes: Sendable {
    /// Statuses, reviews, documents.
    case objectAlone
    /// One object of a resource.
    case one
    /// A list of them, or a watch.
    case many
  }

  package var shapes: Shapes
  /// False for custom resources, which have no numbers.
  package var hasProtobuf: Bool
  /// A stream of YAML documents is nothing that clients read.
  package var isWatch: Bool

  package init(_ shapes: Shapes, hasProtobuf: Bool = true, isWatch: Bool = false) {
    self.shapes = shapes
    self.hasProtobuf = hasProtobuf
    self.isWatch = isWatch
  }

  /// The first form that the client asks for and that there is. Throws 406 when there is none.
  package func choose(accept: String?, pretty: String?, userAgent: String?) throws(APIStatus) -> AnswerForm {
    // Nearly all clients send one of a few, and most of those this one or client-go's.
    if accept?.isEmpty ?? true || accept == AnswerForm.Encoding.json.mediaType {
      return AnswerForm(encoding: .json, isPretty: isPretty(pretty, userAgent))
    }
    if hasProtobuf, accept == "application/vnd.kubernetes.protobuf,application/json" {
      return AnswerForm(encoding: .protobuf)
    }
    for range in MediaRange.list(accept ?? "") {
      for encoding in [AnswerForm.Encoding.json, .yaml, .protobuf] where takes(encoding, range) {
        guard let shape = shape(range) else { continue }
        if encoding == .protobuf, case .object = shape, !hasProtobuf { continue }
        return AnswerForm(
          encoding: encoding, shape: shape,
          isPretty: encoding == .json && isPretty(range.parameter("pretty") ?? pretty, userAgent))
      }
    }
    throw .notAcceptable(mediaTypes)
  }

  private var mediaTypes: [String] {
    var encodings: [AnswerForm.Encoding] = isWatch ? [.json] : [.json, .yaml]
    if hasProtobuf { encodings.append(.protobuf) }
    return encodings.map(\.mediaType)
  }

  private func takes(_ encoding: AnswerForm.Encoding, _ range: MediaRange) -> Bool {
    if isWatch, encoding == .yaml { return false }
    return range.covers("application", encoding.subtype)
  }

  /// nil when the clause asks for something that isn't there.
  private func shape(_ range: MediaRange) -> AnswerForm.Shape? {
    guard let kind = range.parameter("as") else { return .object }
    guard let group = range.parameter("g"), let version = range.parameter("v"), group == "meta.k8s.io",
      version == "v1" || version == "v1beta1"
    else { return nil }
    switch (kind, shapes) {
    case ("Table", .one), ("Table", .many): return .table(version: version)
    case ("PartialObjectMetadata", .one): return .metadata(version: version)
    case ("PartialObjectMetadataList", .many): return .metadata(version: version)
    case ("PartialObjectMetadata", .many) where isWatch: return .metadata(version: version)
    default: return nil
    }
  }

  /// For people by default, whose programs say who they are. Never for a watch: what reads one expects a line
  /// for each event.
  private func isPretty(_ asked: String?, _ userAgent: String?) -> Bool {
    if isWatch { return false }
    if let asked { return !["false", "0", ""].contains(asked) }
    guard let userAgent else { return false }
    return userAgent.hasPrefix("curl") || userAgent.hasPrefix("Wget") || userAgent.hasPrefix("Mozilla/5.0")
  }
}
