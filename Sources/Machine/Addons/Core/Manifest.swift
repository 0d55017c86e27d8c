internal import Bytes
internal import HTTP
internal import KubeObject
internal import PKI

/// A mistake in an add-on's file, or why one of its objects is not as the file says. It never quotes a Secret.
package struct AddonProblem: Error, Hashable, Sendable, Codable {
  package var line: Int?
  package var message: String

  package func text(in file: String) -> String { "\(file)\(line.map { ":\($0)" } ?? ""): \(message)" }
}

/// The objects of one file, also compressed as the cluster stores them.
package struct Manifest: Sendable {
  package struct Entry: Sendable, Equatable {
    package var line: Int
    var object: JSONValue

    var reference: ObjectReference { ObjectReference(object) }
  }

  /// Where a file ends that may have been cut off.
  struct OpenEnd: Sendable, Equatable {
    var line: Int
    /// Editors end a file with a line break, and most cuts do not.
    var isWithinLine: Bool
  }

  static let limits = JSONLimits(maxBytes: 32 << 20, maxDepth: 200)
  /// With the names of its objects, it must fit in a Secret of 1 MiB.
  private static let maxPackedBytes = 900 << 10
  private static let maxObjects = 1000
  static let endMarker = "# end"

  package let packed: [UInt8]
  let digest: String
  /// What `packed` holds.
  let entries: [Entry]
  /// Nil if the last line is `endMarker`, or the file is compressed. Both show that it is complete.
  let openEnd: OpenEnd?
  /// Whether all objects stand in one List or array. In JSON, such a file does not parse if it is cut off.
  let isOneList: Bool

  var references: [ObjectReference] { entries.map(\.reference) }

  /// Whether a file of this name is read. Editors' and package managers' copies have another start or end.
  static func isManifest(_ name: String) -> Bool {
    let name = name.lowercased()
    return !name.hasPrefix("~")
      && [".yaml", ".yml", ".json"].contains { name.hasSuffix($0) || name.hasSuffix($0 + ".gz") }
  }

  /// `namespace` is for the objects that name none.
  package init(_ file: [UInt8], namespace: String? = nil) throws(AddonProblem) {
    let isCompressed = file.starts(with: [0x1F, 0x8B])
    guard let bytes = isCompressed ? Gzip.expand(file, upTo: Self.limits.maxBytes) : file else {
      throw AddonProblem(message: "the gzip data is cut off, corrupt, or over 32 MiB")
    }
    let documents: [YAML.LocatedDocument]
    do { documents = try YAML.documents(Self.withPlainSeparators(bytes), limits: Self.limits) } catch {
      throw Self.problem(error, in: bytes)
    }
    isOneList = documents.count == 1 && Self.items(of: documents[0].value) != nil
    let entries = try Self.entries(of: documents).map {
      Entry(line: $0.line, object: NamespaceFolder.placing($0.object, in: namespace))
    }
    let list = JSONValue.array(entries.map { ["line": .integer(Int64($0.line)), "object": $0.object] })
    // `Truncation` needs the order of fields.
    let text = list.encoded()
    guard entries.count <= Self.maxObjects, text.count <= Self.limits.maxBytes,
      let packed = Gzip.compress(text),
      packed.count <= Self.maxPackedBytes
    else {
      throw AddonProblem(message: "it has over 1,000 objects, or over 900 KiB when compressed; split it")
    }
    (self.packed, self.entries) = (packed, entries)
    digest = Hex.encode(SHA256.hash(list.encodedSorted()))
    openEnd = isCompressed ? nil : Self.openEnd(of: bytes)
  }

  /// kubectl splits a file at `---` before it parses the parts. So a comment needs no space there, and each part may
  /// have the byte order mark of the file that it came from.
  private static func withPlainSeparators(_ bytes: [UInt8]) -> [UInt8] {
    var result: [UInt8] = []
    var followsSeparator = false
    for var line in bytes.split(separator: 0x0A, omittingEmptySubsequences: false) {
      if followsSeparator, line.starts(with: "\u{FEFF}".utf8) { line = line.dropFirst(3) }
      followsSeparator = line.starts(with: "---".utf8)
      result += line.starts(with: "---#".utf8) ? line.prefix(3) : line
      result.append(0x0A)
    }
    result.removeLast()
    return result
  }

  private static func openEnd(of bytes: [UInt8]) -> OpenEnd? {
    let trimmed = bytes[..<(bytes.lastIndex { $0 > 0x20 }.map { $0 + 1 } ?? 0)]
    // The zeros are those of UTF-16.
    let lastLine = trimmed.suffix(64).filter { $0 != 0 }.split(whereSeparator: "\n\r".utf8.contains).last
    guard lastLine?.elementsEqual(endMarker.utf8) != true else { return nil }
    let hasLineBreak = bytes.last { $0 != 0 }.map("\n\r".utf8.contains) == true
    // A bracket ends JSON, but may end any line of YAML.
    let isJSON = bytes.first { (0x21..<0x80).contains($0) }.map("{[".utf8.contains) == true
    let isClosed = isJSON && trimmed.last.map("}]".utf8.contains) == true
    return OpenEnd(line: trimmed.count { $0 == 0x0A } + 1, isWithinLine: !hasLineBreak && !isClosed)
  }

  package static func unpack(_ packed: [UInt8]) -> [Entry]? {
    let list = Gzip.expand(packed, upTo: limits.maxBytes).flatMap {
      try? JSONValue.parse($0, limits: .stored)
    }
    return list?.array?.map { Entry(line: $0["line"]?.int ?? 1, object: $0.value(at: "object")) }
  }

  /// Nil if the value is no list.
  private static func items(of value: JSONValue) -> [JSONValue]? {
    value.array ?? (value.kind.hasSuffix("List") ? value["items"]?.array : nil)
  }

  private static func entries(of documents: [YAML.LocatedDocument]) throws(AddonProblem) -> [Entry] {
    var entries: [Entry] = []
    func add(_ value: JSONValue, line: Int, itemLines: [Int]) throws(AddonProblem) {
      guard let items = Self.items(of: value) else {
        return entries.append(Entry(line: line, object: try applicable(value, line: line)))
      }
      for (index, var item) in items.enumerated() {
        // The API's own lists, such as a PodList, name the kind only once.
        if item.object != nil, item.kind.isEmpty, item.apiVersion.isEmpty {
          item["kind"] = .string(String(value.kind.dropLast("List".count)))
          item["apiVersion"] = value["apiVersion"]
        }
        try add(item, line: itemLines.count == items.count ? itemLines[index] : line, itemLines: [])
      }
    }
    for document in documents {
      // kubectl drops the earlier object without a word, and here it would be pruned.
      if let line = ["kind", "metadata", "items"].compactMap({ document.replacedKeys[$0] }).min() {
        throw AddonProblem(
          line: line,
          message: "the object has a second kind, metadata or items; put `---` between two objects")
      }
      try add(document.value, line: document.line, itemLines: document.itemLines)
    }
    guard !entries.isEmpty else {
      throw AddonProblem(line: 1, message: "the file has no object; to remove the add-on, delete the file")
    }
    return entries
  }

  private static func problem(_ error: YAMLError, in bytes: [UInt8]) -> AddonProblem {
    // libyaml knows no line for a wrong encoding, or for the zeros that a power loss leaves.
    if bytes.first.map({ $0 < 0xFE }) == true,
      let index = bytes.split(separator: 0x0A, omittingEmptySubsequences: false).firstIndex(where: { line in
        line.contains { $0 < 0x20 && $0 != 0x09 && $0 != 0x0D }
          || String(validating: line, as: UTF8.self) == nil
      })
    {
      return AddonProblem(line: index + 1, message: "is not UTF-8 text")
    }
    let parts = error.redacted.split(separator: ": ", maxSplits: 1)
    guard parts.count == 2, let line = Int(parts[0].dropFirst("line ".count)) else {
      return AddonProblem(message: error.redacted)
    }
    return AddonProblem(line: line, message: String(parts[1]))
  }

  /// Leaves out what `kubectl get` adds, and what would be fought over.
  private static func applicable(_ value: JSONValue, line: Int) throws(AddonProblem) -> JSONValue {
    for (field, text) in [
      ("kind", value.kind), ("apiVersion", value.apiVersion), ("metadata.name", value.name),
    ]
    where text.isEmpty {
      throw AddonProblem(line: line, message: "the object that begins here needs a string as its \(field)")
    }
    var object = value
    object["status"] = nil
    for field in ["uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"] {
      object.remove("metadata", field)
    }
    if object.kind == "ClusterRole", object.hasValue(at: "aggregationRule") { object["rules"] = nil }
    guard object.kind == "Secret", object.apiVersion == "v1", let strings = object["stringData"]?.object
    else {
      return object
    }
    // Server-side apply cannot remove a key that came by `stringData`.
    for (key, field) in strings {
      guard let text = field.isNull ? "" : field.string else {
        throw AddonProblem(
          line: line, message: "a value in this Secret's stringData is no string; put it in quotes")
      }
      object.set("data", key, to: .string(Base64.encode(text.utf8)))
    }
    object["stringData"] = nil
    return object
  }
}
