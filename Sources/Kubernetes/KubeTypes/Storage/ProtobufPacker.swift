internal import Bytes
package import KubeObject
package import KubeSchema

extension PackedObject {
  /// Parts of an object's own metadata to leave out.
  package struct Omissions: OptionSet, Sendable {
    package let rawValue: Int
    package init(rawValue: Int) { self.rawValue = rawValue }

    package static let managedFields = Omissions(rawValue: 1)
    package static let labelsAndAnnotations = Omissions(rawValue: 2)
  }

  /// Packs a protobuf message without its envelope. The result is that of `Protobuf.decode` with the kind added,
  /// but common objects never become a tree on the way.
  package convenience init(
    protobuf message: ArraySlice<UInt8>, as type: TypeID, kind: GroupVersionKind,
    omitting omissions: Omissions
  ) throws(CodecError) {
    var writer = PackedWriter()
    let isPacked = message.withUnsafeBufferPointer { bytes in
      var packer = ProtobufPacker(bytes, omitting: omissions)
      return (try? packer.writeObject(type, kind, to: &writer)) != nil
    }
    if isPacked {
      self.init(writer)
      return
    }
    var object = try Protobuf.decode(message, as: type)
    object["kind"] = .string(kind.kind)
    object["apiVersion"] = .string(kind.apiVersion)
    for name in omissions.fieldNames { object.remove("metadata", name) }
    self.init(object)
  }
}

extension PackedObject.Omissions {
  fileprivate var fieldNames: [String] {
    (contains(.managedFields) ? ["managedFields"] : [])
      + (contains(.labelsAndAnnotations) ? ["labels", "annotations"] : [])
  }

  /// Whether the field of ObjectMeta with this protobuf number is left out.
  fileprivate func covers(_ number: Int) -> Bool {
    number == 17
      ? contains(.managedFields) : (number == 11 || number == 12) && contains(.labelsAndAnnotations)
  }
}

/// Converts protobuf to the packed form. It throws at rare types and at malformed input, and leaves both to the
/// general decoder.
private struct ProtobufPacker: ~Copyable {
  private typealias Reader = ProtobufReader<CodecError>

  /// One occurrence of a field in a message.
  private struct Entry {
    /// The position in `TypeInfo.fields`.
    var field = 0
    var isBlock = false
    var varint: UInt64 = 0
    var block = 0..<0
  }

  private static let maxDepth = 32
  private static let apiVersionNumber = FieldNames.numbers["apiVersion"]
  private static let kindNumber = FieldNames.numbers["kind"]

  private static var unsupported: CodecError { CodecError("not packed directly") }

  private let bytes: UnsafeBufferPointer<UInt8>
  private let omissions: PackedObject.Omissions
  /// A stack with the entries of each open message, sorted by field. The first `entryCount` are initialized.
  private var entries = UnsafeMutableBufferPointer<Entry>.allocate(capacity: 96)
  private var entryCount = 0

  init(_ bytes: UnsafeBufferPointer<UInt8>, omitting omissions: PackedObject.Omissions) {
    self.bytes = bytes
    self.omissions = omissions
  }

  deinit { entries.deallocate() }

  mutating func writeObject(_ type: TypeID, _ kind: GroupVersionKind, to writer: inout PackedWriter)
    throws(CodecError)
  {
    // These come last, as they are rarely read.
    writer.write(kind.apiVersion, as: .string)
    writer.write(name: "apiVersion", number: Self.apiVersionNumber)
    writer.write(kind.kind, as: .string)
    writer.write(name: "kind", number: Self.kindNumber)
    try writeFields(bytes.indices, type, depth: 0, isMetadata: false, &writer)
    writer.writeHeader(.object, length: writer.count)
  }

  private mutating func writeFields(
    _ range: Range<Int>, _ type: TypeID, depth: Int, isMetadata: Bool, _ writer: inout PackedWriter
  ) throws(CodecError) {
    guard depth < Self.maxDepth else { throw .nestedTooDeep }
    let (layout, base) = (PackingLayout.of(type), entryCount)
    try collect(range, layout, offset: 0, base: base, isMetadata: isMetadata)
    var always = layout.alwaysWritten.count - 1
    while entryCount > base || always >= 0 {
      let index = max(
        entryCount > base ? entries[entryCount - 1].field : -1,
        always >= 0 ? layout.alwaysWritten[always] : -1)
      if always >= 0, layout.alwaysWritten[always] == index { always -= 1 }
      var first = entryCount
      while first > base, entries[first - 1].field == index { first -= 1 }
      let (field, end) = (layout.fields[index], writer.count)
      try write(field, first..<entryCount, depth: depth, &writer)
      entryCount = first
      guard writer.count > end else { continue }
      if field.nameNumber == FieldNames.spelledOut {
        writer.write(Schema.shared[type].fields[index].name, as: .string)
      }
      writer.write(nameNumber: field.nameNumber)
    }
  }

  /// Pushes the entries of a message, with those of the messages that JSON inlines.
  private mutating func collect(
    _ range: Range<Int>, _ layout: PackingLayout, offset: Int, base: Int, isMetadata: Bool
  ) throws(CodecError) {
    var reader = Reader(bytes, range)
    while let (number, wire) = try reader.field() {
      guard let content = layout.content(of: number), !(isMetadata && omissions.covers(number)) else {
        try reader.skipValue(ofType: wire)
        continue
      }
      var entry = try Self.entry(&reader, wire)
      switch content {
      case .inlined(let inner, let at):
        try collect(entry.block, .of(inner), offset: offset + at, base: base, isMetadata: false)
      case .field(let index):
        entry.field = offset + index
        try insert(entry, base: base)
      }
    }
  }

  private mutating func insert(_ entry: Entry, base: Int) throws(CodecError) {
    if entryCount == entries.count {
      let larger = UnsafeMutableBufferPointer<Entry>.allocate(capacity: 2 * entryCount)
      _ = larger.initialize(fromContentsOf: entries)
      entries.deallocate()
      entries = larger
    }
    var position = entryCount
    while position > base, entries[position - 1].field > entry.field {
      entries.initializeElement(at: position, to: entries[position - 1])
      position -= 1
    }
    entries.initializeElement(at: position, to: entry)
    entryCount += 1
    // Sorting by insertion is quadratic if long lists are out of order.
    guard entryCount - position <= 256 else { throw Self.unsupported }
  }

  private static func entry(_ reader: inout Reader, _ wire: Int) throws(CodecError) -> Entry {
    switch wire {
    case 0: return Entry(varint: try reader.varint())
    case 2: return Entry(isBlock: true, block: try reader.block())
    default: throw unsupported
    }
  }

  /// Writes nothing for a field that JSON omits.
  private mutating func write(
    _ field: PackingLayout.Field, _ found: Range<Int>, depth: Int, _ writer: inout PackedWriter
  ) throws(CodecError) {
    let end = writer.count
    guard let last = found.last else {
      guard field.collection == .single else { return writer.writeHeader(.null, length: 0) }
      return try writeZero(field.value, depth: depth, &writer)
    }
    switch (field.collection, field.value) {
    case (.array, let element):
      for position in found.reversed() { try write(entries[position], as: element, depth: depth, &writer) }
      writer.writeHeader(.array, length: writer.count - end)
    case (.map, let element):
      for position in found.reversed() {
        let (key, value, _) = try parts(of: entries[position])
        if let value {
          try write(value, as: element, depth: depth, &writer)
        } else {
          try writeZero(element, depth: depth, &writer)
        }
        writer.write(utf8: text(of: key))
        writer.write(nameNumber: FieldNames.spelledOut)
      }
      writer.writeHeader(.object, length: writer.count - end)
    case (.single, .object(let type)):
      guard entries[last].isBlock else { throw Self.unsupported }
      let isMetadata = depth == 0 && field.isMetadata
      try writeFields(entries[last].block, type, depth: depth + 1, isMetadata: isMetadata, &writer)
      writer.writeHeader(.object, length: writer.count - end)
    case (.single, let type):
      let entry = entries[last]
      if entry.varint == 0, entry.block.isEmpty, !field.isAlwaysWritten {
        switch type {
        case .string, .bytes, .boolean, .int32, .int64: if !field.isPointer { return }
        case .time, .microTime: return
        default: break
        }
      }
      try write(entry, as: type, depth: depth, &writer)
    }
  }

  private mutating func writeZero(_ type: PackingLayout.Value, depth: Int, _ writer: inout PackedWriter)
    throws(CodecError)
  {
    switch type {
    case .intOrString: writer.writeHeader(.null, length: 0)
    case .boolean, .int32, .int64: try write(Entry(), as: type, depth: depth, &writer)
    case .quantity: writer.write("0", as: .string)
    default: try write(Entry(isBlock: true), as: type, depth: depth, &writer)
    }
  }

  private mutating func write(
    _ entry: Entry, as type: PackingLayout.Value, depth: Int, _ writer: inout PackedWriter
  ) throws(CodecError) {
    switch (type, entry.isBlock) {
    case (.string, true): writer.write(utf8: text(of: entry))
    case (.boolean, false): writer.writeHeader(entry.varint == 0 ? .false : .true, length: 0)
    case (.int32, false): writer.write(String(Int32(truncatingIfNeeded: entry.varint)), as: .number)
    case (.int64, false): writer.write(String(Int64(bitPattern: entry.varint)), as: .number)
    case (.bytes, true): writer.write(Base64.encode(text(of: entry)), as: .string)
    case (.object(let inner), true):
      let end = writer.count
      try writeFields(entry.block, inner, depth: depth + 1, isMetadata: false, &writer)
      writer.writeHeader(.object, length: writer.count - end)
    case (.quantity, true): writer.write(utf8: text(of: try parts(of: entry).first))
    case (.intOrString, true):
      let (form, number, string) = try parts(of: entry)
      if form?.varint == 1 { return writer.write(utf8: text(of: string)) }
      try write(number ?? Entry(), as: .int32, depth: depth, &writer)
    case (.time, true), (.microTime, true):
      // Go's zero time is an empty message.
      guard !entry.block.isEmpty else { return writer.writeHeader(.null, length: 0) }
      let (seconds, nanoseconds, _) = try parts(of: entry)
      let time = Timestamp(
        seconds: Int64(bitPattern: seconds?.varint ?? 0),
        nanoseconds: Int(min(nanoseconds?.varint ?? 0, 999_999_999)))
      guard case .time = type else { return writer.write(time.microText, as: .string) }
      writer.write(time.text, as: .string)
    default: throw Self.unsupported
    }
  }

  /// The first three fields of a small message.
  private func parts(of entry: Entry) throws(CodecError) -> (first: Entry?, second: Entry?, third: Entry?) {
    guard entry.isBlock else { throw Self.unsupported }
    var parts: (first: Entry?, second: Entry?, third: Entry?)
    var reader = Reader(bytes, entry.block)
    while let (number, wire) = try reader.field() {
      let part = try Self.entry(&reader, wire)
      switch number {
      case 1: parts.first = part
      case 2: parts.second = part
      case 3: parts.third = part
      default: break
      }
    }
    return parts
  }

  private func text(of entry: Entry?) -> UnsafeBufferPointer<UInt8> {
    UnsafeBufferPointer(rebasing: bytes[entry?.block ?? 0..<0])
  }
}
