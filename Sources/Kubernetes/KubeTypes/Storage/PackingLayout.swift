internal import KubeSchema

/// What `ProtobufPacker` needs of a type, as plain values. Reading `TypeInfo` would count references for each field.
///
/// `@unchecked Sendable`: its memory is written once, and lasts as long as the process.
struct PackingLayout: @unchecked Sendable {
  enum Value {
    case string, boolean, int32, int64, bytes, quantity, intOrString, time, microTime
    case object(TypeID)
    /// It is left to the general decoder.
    case other
  }

  enum Collection { case single, array, map }

  struct Field {
    var value: Value
    var collection = Collection.single
    /// In `FieldNames`.
    var nameNumber: Int
    var isPointer: Bool
    var isAlwaysWritten: Bool
    var isMetadata: Bool
  }

  private final class Box: Sendable {
    let layout: PackingLayout

    init(_ layout: PackingLayout) { self.layout = layout }
  }

  private static let all = LazyTable(count: Schema.shared.typeCount) {
    Box(PackingLayout(Schema.shared[TypeID(index: $0)]))
  }

  /// In the order of `TypeInfo.fields`.
  let fields: UnsafeBufferPointer<Field>
  /// The positions in `fields` of those that are always written, rising.
  let alwaysWritten: UnsafeBufferPointer<Int>
  private let byNumber: UnsafeBufferPointer<WireField.Content?>

  static func of(_ type: TypeID) -> PackingLayout { all[type.index].layout }

  private init(_ info: TypeInfo) {
    fields = Self.lasting(info.fields.map(Field.init))
    alwaysWritten = Self.lasting(info.fields.indices.filter { info.fields[$0].isAlwaysWritten })
    byNumber = Self.lasting(
      (0...(info.wire.last?.number ?? 0)).map { info.wireIndex($0).map { info.wire[$0].content } })
  }

  /// Returns nil for a protobuf number that the type does not have.
  func content(of number: Int) -> WireField.Content? { number < byNumber.count ? byNumber[number] : nil }

  private static func lasting<Element>(_ elements: [Element]) -> UnsafeBufferPointer<Element> {
    let buffer = UnsafeMutableBufferPointer<Element>.allocate(capacity: elements.count)
    _ = buffer.initialize(fromContentsOf: elements)
    return UnsafeBufferPointer(buffer)
  }
}

extension PackingLayout.Field {
  fileprivate init(_ field: FieldInfo) {
    self.init(
      value: .init(field.type), nameNumber: FieldNames.numbers[field.name] ?? FieldNames.spelledOut,
      isPointer: field.isPointer, isAlwaysWritten: field.isAlwaysWritten,
      isMetadata: field.number == 1 && field.name == "metadata")
    if case .array(let element) = field.type { (value, collection) = (.init(element), .array) }
    if case .map(let element) = field.type { (value, collection) = (.init(element), .map) }
  }
}

extension PackingLayout.Value {
  fileprivate init(_ type: ValueType) {
    self =
      switch type {
      case .string: .string
      case .boolean: .boolean
      case .int32: .int32
      case .int64: .int64
      case .bytes: .bytes
      case .quantity: .quantity
      case .intOrString: .intOrString
      case .time: .time
      case .microTime: .microTime
      case .object(let id): .object(id)
      default: .other
      }
  }
}
