internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import KubeStorage

/// The events of a watch, each framed as the client's encoding frames them: JSON in lines, protobuf with its
/// length in four bytes before it.
struct EventWriter: Sendable {
  enum Kind: String, Sendable {
    case added = "ADDED"
    case modified = "MODIFIED"
    case deleted = "DELETED"
    case bookmark = "BOOKMARK"
    case error = "ERROR"
  }

  private let writer: ObjectWriter
  /// Only the first table of a watch tells its columns.
  private var hasColumns = false

  init(_ writer: ObjectWriter) { self.writer = writer }

  mutating func event(_ kind: Kind, _ stored: StoredObject, key: String) throws(APIStatus) -> [UInt8] {
    guard case .table = writer.format.shape else { return frame(kind, try writer.body(stored, key: key)) }
    return try event(kind, try writer.object(stored, key))
  }

  /// The event of an object in the served version.
  mutating func event(_ kind: Kind, _ object: JSONValue) throws(APIStatus) -> [UInt8] {
    guard case .table(let version) = writer.format.shape else { return frame(kind, try writer.body(object)) }
    return try frame(kind, table: try writer.table([object], version: version, metadata: [:]))
  }

  private mutating func frame(_ kind: Kind, table: JSONValue) throws(APIStatus) -> [UInt8] {
    var table = table
    if hasColumns { table["columnDefinitions"] = nil }
    hasColumns = true
    return frame(kind, try writer.encode(table))
  }

  /// Says how far the watch has come, in an otherwise empty object.
  mutating func bookmark(_ revision: Int64, endsInitialEvents: Bool) throws(APIStatus) -> [UInt8] {
    var object: JSONValue = [
      "kind": .string(writer.served.kind.kind), "apiVersion": .string(writer.served.kind.apiVersion),
      "metadata": ["resourceVersion": .string(String(revision))],
    ]
    if endsInitialEvents {
      object.set("metadata", "annotations", "k8s.io/initial-events-end", to: "true")
    }
    switch writer.format.shape {
    case .object, .addresses: break
    case .metadata(let version):
      object["kind"] = "PartialObjectMetadata"
      object["apiVersion"] = .string("meta.k8s.io/\(version)")
    case .table(let version):
      // A Table's own metadata has no annotations, so the row has the object's even if the client wants none.
      var writer = writer
      if endsInitialEvents, writer.included == .none { writer.included = .metadata }
      return try frame(.bookmark, table: try writer.table([object], version: version, metadata: [:]))
    }
    return frame(.bookmark, try writer.encode(object))
  }

  /// An object that can't be read, as a list shows it.
  func unreadable(_ kind: Kind, key: String, revision: Int64, why: String) throws(APIStatus)
    -> [UInt8]
  {
    frame(kind, try writer.body(writer.placeholder(key, revision: revision, why: why)))
  }

  var sharedFormat: Int? { writer.sharedFormat }

  func error(_ status: APIStatus) -> [UInt8] {
    frame(.error, ResponseEncoding.status(status, writer.format).body)
  }

  private func frame(_ kind: Kind, _ object: [UInt8]) -> [UInt8] {
    guard writer.format.encoding == .protobuf else {
      var line: [UInt8] = []
      line.reserveCapacity(object.count + 32)
      line += #"{"type":"\#(kind.rawValue)","object":"#.utf8
      line += object.dropLast(object.last == 0x0A ? 1 : 0)
      line += "}\n".utf8
      return line
    }
    // A WatchEvent of the type and a RawExtension. The object is copied once.
    let wrapped = Protobuf.fieldHead(1, length: object.count)
    let head =
      Protobuf.field(1, ArraySlice(kind.rawValue.utf8))
      + Protobuf.fieldHead(2, length: wrapped.count + object.count) + wrapped
    var frame: [UInt8] = []
    frame.reserveCapacity(4 + head.count + object.count)
    withUnsafeBytes(of: UInt32(truncatingIfNeeded: head.count + object.count).bigEndian) { frame += $0 }
    frame += head
    frame += object
    return frame
  }
}

extension ObjectWriter {
  /// The number of a form in which all clients get the same bytes; nil where they don't, as tables have ages.
  var sharedFormat: Int? {
    if case .table = format.shape { return nil }
    return formats.number(of: served.kind, format)
  }
}
