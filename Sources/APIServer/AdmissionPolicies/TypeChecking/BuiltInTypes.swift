internal import CEL
internal import KubeSchema

/// The types of built-in kinds for the checker. Fields are looked up when an expression mentions them.
enum BuiltInTypes {
  static func object(_ id: TypeID) -> DeclaredType {
    let info = Schema.shared[id]
    let object = ObjectType(info.name) { name in
      // A field whose name is a keyword may be escaped, as in `__namespace__`.
      let isEscaped = name.hasPrefix("__") && name.hasSuffix("__")
      let key = isEscaped ? String(name.dropFirst(2).dropLast(2)) : name
      if let field = info.field(key) { return ObjectType.Field(name, key: key, type(field.type)) }
      return !info.kinds.isEmpty && (key == "apiVersion" || key == "kind")
        ? ObjectType.Field(key, .string) : nil
    }
    return DeclaredType(.object(object))
  }

  private static func type(_ type: ValueType) -> DeclaredType {
    switch type {
    case .string, .duration: .string
    case .boolean: .bool
    case .int32, .int64: .int
    case .double: .double
    case .bytes: DeclaredType(.bytes)
    case .time, .microTime: DeclaredType(.timestamp)
    case .object(let id): object(id)
    case .array(let element), .wrappedArray(let element): .list(Self.type(element))
    case .map(let element): .map(.string, Self.type(element))
    default: .dyn
    }
  }
}
