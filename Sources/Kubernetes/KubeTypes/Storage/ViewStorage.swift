package import KubeObject

/// What a view reads: a part of a packed object, or a tree. The first change turns the former into the latter.
///
/// Reading never fails. A field of an unexpected type reads as if it were absent.
package struct ViewStorage: Sendable {
  private enum Form: Sendable {
    case packed(PackedObject, PackedValue)
    case tree(JSONValue)
  }

  private var form: Form

  package init(_ json: JSONValue) { form = .tree(json) }
  package init(_ packed: PackedObject) { form = .packed(packed, PackedValue(at: packed.start)) }
  private init(_ owner: PackedObject, _ value: PackedValue) { form = .packed(owner, value) }

  var json: JSONValue {
    switch form {
    case .packed(let owner, let value): withExtendedLifetime(owner) { value.json }
    case .tree(let json): json
    }
  }

  /// The packed form, which is shared if this is a whole packed object.
  var packed: PackedObject {
    if case .packed(let owner, let value) = form, value.length == PackedValue(at: owner.start).length {
      return owner
    }
    return PackedObject(json)
  }

  /// Whether both are packed and have the same bytes. Equal values can differ in their bytes.
  func isIdentical(to other: ViewStorage) -> Bool {
    guard case .packed(let owner, let one) = form, case .packed(let otherOwner, let two) = other.form
    else { return false }
    return withExtendedLifetime((owner, otherOwner)) { one.hasSameBytes(as: two) }
  }

  // MARK: Scalars

  var string: String? {
    switch form {
    case .packed(let owner, let value):
      withExtendedLifetime(owner) { value.kind == .string ? value.text : nil }
    case .tree(let json): json.string
    }
  }

  var number: JSONNumber? {
    switch form {
    case .packed(let owner, let value):
      withExtendedLifetime(owner) { value.kind == .number ? JSONNumber(text: value.text) : nil }
    case .tree(.number(let number)): number
    case .tree: nil
    }
  }

  var bool: Bool? {
    switch form {
    case .packed(_, let value): value.kind == .true ? true : value.kind == .false ? false : nil
    case .tree(let json): json.bool
    }
  }

  // MARK: Lists and objects

  var isObject: Bool {
    switch form {
    case .packed(_, let value): value.kind == .object
    case .tree(let json): json.object != nil
    }
  }

  var hasFields: Bool {
    switch form {
    case .packed(_, let value): value.kind == .object && value.length > 0
    case .tree(let json): json.object?.isEmpty == false
    }
  }

  func forEachElement(_ body: (ViewStorage) -> Void) {
    switch form {
    case .packed(let owner, let value): value.forEachElement { body(ViewStorage(owner, $0)) }
    case .tree(let json): for element in json.array ?? [] { body(ViewStorage(element)) }
    }
  }

  func forEachField(_ body: (String, ViewStorage) -> Void) {
    switch form {
    case .packed(let owner, let value): value.forEachField { body($0, ViewStorage(owner, $1)) }
    case .tree(let json): for (name, field) in json.object ?? [:] { body(name, ViewStorage(field)) }
    }
  }

  /// It is not generic, so that `FieldMap` needs no specialization to be iterated cheaply.
  var sortedFields: [(name: String, field: ViewStorage)] {
    var fields: [(name: String, field: ViewStorage)] = []
    guard hasFields else { return fields }
    fields.reserveCapacity(4)
    var isSorted = true
    forEachField { name, field in
      if let last = fields.last, !(ExactText(last.name) < ExactText(name)) { isSorted = false }
      fields.append((name, field))
    }
    if !isSorted { fields.sort { ExactText($0.name) < ExactText($1.name) } }
    return fields
  }

  func field(named name: String) -> ViewStorage? {
    switch form {
    case .packed(let owner, let value):
      withExtendedLifetime(owner) { value.field(named: name).map { ViewStorage(owner, $0) } }
    case .tree(let json): json[name].map(ViewStorage.init)
    }
  }

  // MARK: The accessors of generated views

  // These are not inlined, and only the readers are specialized: there are thousands of callers, and a copy in
  // each takes minutes to optimize.

  @inline(never)
  private func field(_ number: Int, _ name: String) -> ViewStorage? {
    switch form {
    case .packed(let owner, let value):
      defer { extendLifetime(owner) }
      guard let field = value.field(number) else { return nil }
      return ViewStorage(owner, field)
    case .tree(let json):
      guard let field = json[name] else { return nil }
      return ViewStorage(field)
    }
  }

  @inline(never)
  func optional<Value: FieldValue>(_ number: Int, _ name: String) -> Value? {
    guard let field = field(number, name) else { return nil }
    return Value(field: field)
  }

  @inline(never)
  func value<Value: ZeroableFieldValue>(_ number: Int, _ name: String) -> Value {
    guard let field = field(number, name), let value = Value(field: field) else { return .zeroField }
    return value
  }

  @inline(never)
  mutating func set(_ name: String, _ value: JSONValue?) {
    var tree = json
    // A view that is being built gets several fields, and would grow with most of them.
    if value != nil, tree.object?.isEmpty == true { tree = .object(JSONObject(minimumCapacity: 6)) }
    // Lets go of the tree, so that it is changed in place.
    form = .tree(.null)
    tree[name] = value
    form = .tree(tree)
  }

  @inline(never) @_semantics("optimize.sil.specialize.generic.never")
  mutating func put(_ name: String, _ value: some FieldValue) { set(name, value.fieldJSON) }

  /// Go's `omitempty`.
  @inline(never) @_semantics("optimize.sil.specialize.generic.never")
  mutating func putUnlessZero(_ name: String, _ value: some FieldValue) {
    let json = value.fieldJSON
    set(name, json.isZero ? nil : json)
  }

  @inline(never)
  mutating func putUnlessZero(_ name: String, _ text: String) {
    set(name, text.isEmpty ? nil : .string(text))
  }

  /// The loop needs none of the metadata that a generic `map` looks up.
  @inline(never) @_semantics("optimize.sil.specialize.generic.never")
  mutating func putUnlessZero(_ name: String, _ list: [some FieldValue]) {
    var elements: [JSONValue] = []
    elements.reserveCapacity(list.count)
    for index in 0..<list.count { elements.append(list[index].fieldJSON) }
    set(name, elements.isEmpty ? nil : .array(elements))
  }
}

extension JSONValue {
  /// Whether this is the zero value of the Go type that it stands for.
  var isZero: Bool {
    switch self {
    case .null: true
    case .bool(let flag): !flag
    case .number(let number): number.int == 0
    case .string(let text): text.isEmpty
    case .array(let elements): elements.isEmpty
    case .object(let fields): fields.isEmpty
    }
  }
}
