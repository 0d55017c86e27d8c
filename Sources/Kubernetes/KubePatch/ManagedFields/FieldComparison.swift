internal import KubeObject

/// Which fields an object has, and in which two differ.
struct FieldComparison {
  let added: FieldSet
  let modified: FieldSet
  let removed: FieldSet

  /// - ignoredMetadata: the fields of `metadata` that are not compared.
  init(_ old: JSONValue, _ new: JSONValue, _ schema: any MergeSchema, ignoredMetadata: [String]? = nil) {
    var level = Level()
    _ = level.compare(old, new, schema, ignoring: nil, inMetadata: ignoredMetadata)
    (added, modified, removed) = (FieldSet(level.added), FieldSet(level.modified), FieldSet(level.removed))
  }
}

/// The differences among the children of one value, unsorted.
private struct Level {
  var added: [FieldSet.Node] = []
  var modified: [FieldSet.Node] = []
  var removed: [FieldSet.Node] = []

  /// Records how the children differ, and returns whether the value itself is modified.
  mutating func compare(
    _ old: JSONValue?, _ new: JSONValue?, _ schema: any MergeSchema, ignoring ignored: [String]?,
    inMetadata ignoredMetadata: [String]?
  ) -> Bool {
    let form = schema.form
    let (hadParts, hasParts) = (form.describes(old), form.describes(new))
    guard hadParts || hasParts else { return !old.isMissing && !new.isMissing && old != new }
    if old?.isHollow == true, new?.isHollow == true { return old != new }
    if case .object = form {
      let (before, after) = (old?.object ?? JSONObject(), new?.object ?? JSONObject())
      compareFields(before, after, schema, ignoring: ignored, inMetadata: ignoredMetadata)
    } else {
      let before = FieldWalk.children(of: old, schema, form)
      let after = FieldWalk.children(of: new, schema, form)
      for (step, _) in after.entries { compareElements(step, before, after, schema) }
      for (step, _) in before.entries where after[step].isMissing {
        compareElements(step, before, after, schema)
      }
    }
    // Where the schema allows both, a scalar can replace an object, or the reverse.
    return !old.isMissing && !new.isMissing && hadParts != hasParts
  }

  /// Elements that share their keys are one field without parts.
  private mutating func compareElements(
    _ step: PathElement, _ before: FieldChildren, _ after: FieldChildren, _ schema: any MergeSchema
  ) {
    let whole = FieldSet.Node(step: step, isMember: true)
    switch (before.repeated[step], after.repeated[step]) {
    case (nil, nil): record(step, before[step], after[step], schema.element)
    case (.some(let old), .some(let new)): if old != new { modified.append(whole) }
    case (.some, nil):
      if let new = after[step] { record(step, nil, new, schema.element) }
      removed.append(whole)
    case (nil, .some):
      if let old = before[step] { record(step, old, nil, schema.element) }
      added.append(whole)
    }
  }

  /// Most of an object is as it was, and passed over.
  private mutating func compareFields(
    _ before: JSONObject, _ after: JSONObject, _ schema: any MergeSchema, ignoring ignored: [String]?,
    inMetadata ignoredMetadata: [String]?
  ) {
    func visit(_ name: String, _ old: JSONValue?, _ new: JSONValue?) {
      if ignored?.contains(where: { exactly($0, name) }) == true { return }
      let inner = ignoredMetadata != nil && exactly(name, "metadata") ? ignoredMetadata : nil
      if inner == nil, old == new { return }
      record(.field(name), old, new, schema.field(name) ?? FreeSchema(), ignoring: inner)
    }
    var common = 0
    for (name, child) in after {
      let old = before[name]
      if !old.isMissing { common += 1 }
      visit(name, old, child)
    }
    guard common < before.count else { return }
    for (name, child) in before where after[name].isMissing { visit(name, child, nil) }
  }

  /// What is there on one side alone counts with all that is in it, and itself.
  private mutating func record(
    _ step: PathElement, _ old: JSONValue?, _ new: JSONValue?, _ schema: @autoclosure () -> any MergeSchema,
    ignoring ignored: [String]? = nil
  ) {
    var below = Level()
    var isModified = false
    switch (old, new) {
    case (.object, _), (.array, _), (_, .object), (_, .array):
      isModified = below.compare(old, new, schema(), ignoring: ignored, inMetadata: nil)
    case (.some(let old), .some(let new)): isModified = old != new
    default: break
    }
    func add(_ isMember: Bool, _ children: inout [FieldSet.Node], to nodes: inout [FieldSet.Node]) {
      guard isMember || !children.isEmpty else { return }
      // Moved out, so that they are sorted in place.
      var moved: [FieldSet.Node] = []
      swap(&moved, &children)
      if nodes.capacity == 0 { nodes.reserveCapacity(8) }
      nodes.append(FieldSet.Node(step: step, isMember: isMember, below: FieldSet(moved)))
    }
    add(old.isMissing, &below.added, to: &added)
    add(isModified, &below.modified, to: &modified)
    add(new.isMissing, &below.removed, to: &removed)
  }
}

extension JSONValue? {
  /// Unlike `== nil`, it copies nothing.
  fileprivate var isMissing: Bool { if case .none = self { true } else { false } }
}

extension JSONValue {
  /// Null, or an object or a list with nothing in it.
  var isHollow: Bool {
    switch self {
    case .null: true
    case .object(let members): members.isEmpty
    case .array(let items): items.isEmpty
    default: false
    }
  }
}

extension MergeForm {
  /// Whether the value has this form, and so has parts that are owned separately.
  fileprivate func describes(_ value: JSONValue?) -> Bool {
    switch (self, value) {
    case (.object, .object), (.set, .array), (.list, .array), (.object, .null), (.set, .null), (.list, .null):
      true
    default: false
    }
  }
}

/// The parts of a value, by the steps that lead to them.
struct FieldChildren {
  private(set) var entries: [(step: PathElement, value: JSONValue)] = []
  /// All values of the steps that stand more than once.
  private(set) var repeated: [PathElement: [JSONValue]] = [:]
  /// Empty while there are so few entries that looking at each is faster.
  private var index: [PathElement: Int] = [:]

  mutating func add(_ step: PathElement, _ value: JSONValue) {
    // A key that stands twice is one field for those who own it; the first counts.
    if let first = position(of: step) {
      repeated[step, default: [entries[first].value]].append(value)
      return
    }
    entries.append((step, value))
    guard entries.count > 16 else { return }
    for at in index.count..<entries.count { index[entries[at].step] = at }
  }

  private func position(of step: PathElement) -> Int? {
    index.isEmpty ? entries.firstIndex { $0.step == step } : index[step]
  }

  subscript(_ step: PathElement) -> JSONValue? { position(of: step).map { entries[$0].value } }
}

enum FieldWalk {
  /// The form by the schema, where the value is of it; else a leaf.
  static func form(of value: JSONValue?, _ schema: any MergeSchema) -> MergeForm {
    let form = schema.form
    return form.describes(value) ? form : .leaf
  }

  static func children(of value: JSONValue?, _ schema: any MergeSchema, _ form: MergeForm) -> FieldChildren {
    var children = FieldChildren()
    switch (form, value) {
    case (.object, .object(let members)):
      for (name, field) in members { children.add(.field(name), field) }
    case (.set, .array(let items)):
      for item in items { children.add(.value(item), item) }
    case (.list(let keys), .array(let items)):
      for item in items { children.add(step(to: item, keys), item) }
    default: break
    }
    return children
  }

  static func step(to item: JSONValue, _ keys: [MergeKey]) -> PathElement {
    var values = JSONObject(minimumCapacity: keys.count)
    for key in keys { values[key.name] = item[key.name] ?? key.defaultValue }
    return .keys(values)
  }

  static func schema(of step: PathElement, _ schema: any MergeSchema) -> any MergeSchema {
    if let name = step.fieldName { return schema.field(name) ?? FreeSchema() }
    return schema.element
  }

  /// The fields of what someone applies: its leaves, and the elements and entries on the way to them.
  static func fields(of value: JSONValue, _ schema: any MergeSchema) -> FieldSet {
    fields(of: value, schema, form(of: value, schema))
  }

  private static func fields(of value: JSONValue, _ schema: any MergeSchema, _ form: MergeForm) -> FieldSet {
    let children = children(of: value, schema, form)
    return FieldSet(
      children.entries.compactMap { step, child in
        if children.repeated[step] != nil { return FieldSet.Node(step: step, isMember: true) }
        let inner = self.schema(of: step, schema)
        let form = self.form(of: child, inner)
        if case .leaf = form { return FieldSet.Node(step: step, isMember: true) }
        let isNamed = step.fieldName.map(schema.names) ?? false
        let node = FieldSet.Node(
          step: step, isMember: !isNamed || child.isNull || child.object?.isEmpty == true,
          below: fields(of: child, inner, form))
        return node.isEmpty ? nil : node
      })
  }
}
