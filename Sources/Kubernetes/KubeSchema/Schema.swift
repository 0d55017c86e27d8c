/// The types, resources and columns of the Kubernetes API, read from the tables in `Generated` when they are first
/// asked for. All types together take some milliseconds and some megabytes, so each is read on its own.
package final class Schema: Sendable {
  package static let shared = Schema()

  private static let reader = TypesReader(typesTable)
  private static let byName = Dictionary(
    uniqueKeysWithValues: (0..<reader.count).map { (reader.name(of: $0), TypeID(index: $0)) })
  private static let columnsByKind = ColumnsReader.read(columnsTable)

  private let types = LazyTable(count: reader.count) { index in reader.type(index) { shared[$0] } }
  private let byKind: KindIndex
  package let resources: [ResourceInfo]
  private let byResource: [GroupVersionResource: Int]

  private init() {
    var byKind: [GroupVersionKind: TypeID] = [:]
    for index in 0..<Self.reader.count {
      for kind in Self.reader.kinds(of: index) { byKind[kind] = TypeID(index: index) }
    }
    self.byKind = KindIndex(byKind)
    resources = ResourcesReader.read(resourcesTable, byKind)
    var byResource: [GroupVersionResource: Int] = [:]
    for (index, resource) in resources.enumerated() {
      let name = GroupVersionResource(
        group: resource.group, version: resource.version, resource: resource.resource)
      byResource[name] = index
    }
    self.byResource = byResource
  }

  /// An ID is only ever given by the schema itself.
  package subscript(_ id: TypeID) -> TypeInfo { types[id.index] }

  package var typeCount: Int { types.count }

  /// By its full name, `io.k8s.api.core.v1.Pod`.
  package func type(named name: String) -> TypeID? { Self.byName[name] }

  /// Of kinds that stand alone, lists included; of the kinds that every group has (DeleteOptions, WatchEvent, …) too.
  package func type(of kind: GroupVersionKind) -> TypeID? {
    if let type = byKind[kind] { return type }
    guard Self.everyGroups.contains(kind.kind) else { return nil }
    return Self.byName["io.k8s.apimachinery.pkg.apis.meta.v1." + kind.kind]
  }

  private static let everyGroups: Set<String> = [
    "CreateOptions", "DeleteOptions", "GetOptions", "ListOptions", "PatchOptions", "UpdateOptions",
    "WatchEvent",
  ]

  package func resource(_ name: GroupVersionResource) -> ResourceInfo? {
    byResource[name].map { resources[$0] }
  }

  package func columns(of kind: String) -> [ColumnInfo] { Self.columnsByKind[kind] ?? [] }
}

/// Finds the type of a kind, which each write does several times.
private final class KindIndex: Sendable {
  private let names: NameIndex
  private let versions: [[(kind: GroupVersionKind, type: TypeID)]]

  init(_ types: [GroupVersionKind: TypeID]) {
    let groups = Dictionary(grouping: types, by: \.key.kind)
    names = NameIndex(Array(groups.keys))
    versions = groups.values.map { $0.map { ($0.key, $0.value) } }
  }

  subscript(_ kind: GroupVersionKind) -> TypeID? {
    names[kind.kind].flatMap { versions[$0].first { $0.kind == kind }?.type }
  }
}

/// A table's lines, and their words.
struct TableLines: Sequence {
  let text: UnsafeBufferPointer<UInt8>

  /// `range` counts bytes.
  init(_ table: StaticString, range: Range<Int>? = nil) {
    let range = range ?? 0..<table.utf8CodeUnitCount
    text = UnsafeBufferPointer(start: table.utf8Start + range.lowerBound, count: range.count)
  }

  func makeIterator() -> AnyIterator<[String]> {
    var at = 0
    return AnyIterator { [text] in
      guard at < text.count else { return nil }
      var words: [String] = []
      var start = at
      while true {
        if at == text.count || text[at] == UInt8(ascii: "\n") || text[at] == UInt8(ascii: "\t") {
          words.append(String(decoding: UnsafeBufferPointer(rebasing: text[start..<at]), as: UTF8.self))
          guard at < text.count, text[at] == UInt8(ascii: "\t") else { break }
          start = at + 1
        }
        at += 1
      }
      at += 1
      return words
    }
  }
}
