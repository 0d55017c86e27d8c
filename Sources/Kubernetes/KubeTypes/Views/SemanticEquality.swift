internal import KubeObject
internal import KubeSchema

/// Compares values as apimachinery's `Semantic.DeepEqual` compares their Go structs. An absent field equals the zero
/// value unless Go has a pointer there, so `emptyDir: {}` and `replicas: 0` in a spec are not nothing.
enum SemanticEquality {
  static func holds(_ one: JSONValue, _ other: JSONValue, of type: TypeID) -> Bool {
    let (one, other) = (one.object ?? JSONObject(), other.object ?? JSONObject())
    let info = Schema.shared[type]
    for (name, value) in one where !holds(value, other[name] ?? .null, name, in: info) { return false }
    for (name, value) in other where one[name] == nil && !holds(.null, value, name, in: info) { return false }
    return true
  }

  private static func holds(_ one: JSONValue, _ other: JSONValue, _ name: String, in info: TypeInfo) -> Bool {
    if one == other { return true }
    guard let field = info.field(name) else { return false }
    // Objects in lists come without their kind.
    if !info.kinds.isEmpty, name == "kind" || name == "apiVersion", one.isNull || other.isNull { return true }
    var isPointer = field.isPointer
    if case .object = field.type { isPointer = !field.isAlwaysWritten }
    if isPointer, one.isNull != other.isNull { return false }
    return holds(one, other, as: field.type)
  }

  private static func holds(_ one: JSONValue, _ other: JSONValue, as type: ValueType) -> Bool {
    switch type {
    case .object(let id):
      return holds(one, other, of: id)
    case .array(let element), .wrappedArray(let element):
      return (one.array ?? []).elementsEqual(other.array ?? []) { holds($0, $1, as: element) }
    case .map(let element):
      let (one, other) = (one.object ?? JSONObject(), other.object ?? JSONObject())
      return one.count == other.count
        && one.allSatisfy { key, value in other[key].map { holds(value, $0, as: element) } ?? false }
    case .quantity:
      let zero = Quantity(0)
      return (Quantity(field: ViewStorage(one)) ?? zero) == (Quantity(field: ViewStorage(other)) ?? zero)
    case .intOrString:
      return one == other
    default:
      return one == other || (one.isZero && other.isZero)
    }
  }
}
