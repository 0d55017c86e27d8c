internal import KubeObject

/// The response formats that a handler supports.
struct Offer: Sendable {
  enum Shapes: Sendable {
    /// Statuses, reviews, documents.
    case objectAlone
    /// One object of a resource.
    case one
    /// A list of them, or a watch.
    case many
  }

  var shapes: Shapes
  /// False for custom resources, which have no numbers.
  var hasProtobuf: Bool
  /// A stream of YAML documents is nothing that clients read.
  var isWatch: Bool

  init(_ shapes: Shapes, hasProtobuf: Bool = true, isWatch: Bool = false) {
    self.shapes = shapes
    self.hasProtobuf = hasProtobuf
    self.isWatch = isWatch
  }

  /// The first form that the client asks for and that there is. Throws 406 when there is none.
  func choose(accept: String?, pretty: String?, userAgent: String?) throws(APIStatus) -> ResponseFormat {
    // Nearly all clients send one of these: client-go's typed clients, its others, and Tern's own.
    switch accept ?? "" {
    case "", "application/json", "application/json, */*":
      return ResponseFormat(encoding: .json, isPretty: isPretty(pretty, userAgent))
    case "application/vnd.kubernetes.protobuf,application/json" where hasProtobuf,
      "application/vnd.kubernetes.protobuf, */*" where hasProtobuf,
      "application/vnd.kubernetes.protobuf" where hasProtobuf:
      return ResponseFormat(encoding: .protobuf)
    default: break
    }
    for range in MediaRange.list(accept ?? "") {
      for encoding in [ResponseFormat.Encoding.json, .yaml, .protobuf] where takes(encoding, range) {
        guard let shape = shape(range) else { continue }
        if encoding == .protobuf, case .object = shape, !hasProtobuf { continue }
        return ResponseFormat(
          encoding: encoding, shape: shape,
          isPretty: encoding == .json && isPretty(range.parameter("pretty") ?? pretty, userAgent))
      }
    }
    throw .notAcceptable(mediaTypes)
  }

  private var mediaTypes: [String] {
    var encodings: [ResponseFormat.Encoding] = isWatch ? [.json] : [.json, .yaml]
    if hasProtobuf { encodings.append(.protobuf) }
    return encodings.map(\.mediaType)
  }

  private func takes(_ encoding: ResponseFormat.Encoding, _ range: MediaRange) -> Bool {
    if isWatch, encoding == .yaml { return false }
    return range.covers("application", encoding.subtype)
  }

  /// nil when the clause asks for something that isn't there.
  private func shape(_ range: MediaRange) -> ResponseFormat.Shape? {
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
