/// An object of the API, or a part of one, as a tree that can be changed.
package enum JSONValue: Sendable {
  case null
  case bool(Bool)
  case number(JSONNumber)
  case string(String)
  case array([JSONValue])
  case object(JSONObject)
}

extension JSONValue: Equatable {
  package static func == (one: JSONValue, other: JSONValue) -> Bool {
    switch (one, other) {
    case (.null, .null): true
    case (.bool(let one), .bool(let other)): one == other
    case (.number(let one), .number(let other)): one == other
    case (.string(let one), .string(let other)): exactly(one, other)
    case (.array(let one), .array(let other)): one == other
    case (.object(let one), .object(let other)): one == other
    default: false
    }
  }
}

extension JSONValue: ExpressibleByDictionaryLiteral, ExpressibleByArrayLiteral, ExpressibleByStringLiteral,
  ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral, ExpressibleByFloatLiteral
{
  package init(dictionaryLiteral elements: (String, JSONValue)...) {
    var object = JSONObject(minimumCapacity: elements.count)
    for (key, value) in elements { object[key] = value }
    self = .object(object)
  }

  package init(arrayLiteral elements: JSONValue...) { self = .array(elements) }
  package init(stringLiteral value: String) { self = .string(value) }
  package init(integerLiteral value: Int) { self = .number(JSONNumber(value)) }
  package init(booleanLiteral value: Bool) { self = .bool(value) }
  package init(floatLiteral value: Double) { self = .number(JSONNumber(value)) }
}

extension JSONValue {
  package var string: String? { if case .string(let value) = self { value } else { nil } }
  package var bool: Bool? { if case .bool(let value) = self { value } else { nil } }
  package var int64: Int64? { if case .number(let value) = self { value.int64 } else { nil } }
  package var int: Int? { if case .number(let value) = self { value.int } else { nil } }
  package var double: Double? { if case .number(let value) = self { value.double } else { nil } }
  package var array: [JSONValue]? { if case .array(let value) = self { value } else { nil } }
  package var object: JSONObject? { if case .object(let value) = self { value } else { nil } }
  package var isNull: Bool { if case .null = self { true } else { false } }

  /// A field; nil where this is no object, or has none of that name. Setting one makes an object of what was null.
  package subscript(_ key: String) -> JSONValue? {
    get {
      guard case .object(let object) = self else { return nil }
      return object[key]
    }
    set {
      var object = takeObject()
      object[key] = newValue
      self = .object(object)
    }
    _modify {
      var object = takeObject()
      defer { self = .object(object) }
      yield &object[key]
    }
  }

  /// Takes the object out, so that it is changed in place instead of copied.
  private mutating func takeObject() -> JSONObject {
    switch consume self {
    case .object(let object):
      self = .null
      return object
    default:
      self = .null
      return JSONObject()
    }
  }

  /// The position of a field for `updateField(at:_:)`, if this is an object that has one of that name and
  /// `condition` accepts it.
  @inline(__always)
  func position(of name: String, where condition: (JSONValue?) -> Bool = { _ in true }) -> Int? {
    guard case .object(let object) = self, let at = object.position(name) else { return nil }
    return condition(object.value(at: at)) ? at : nil
  }

  @inline(__always)
  mutating func updateField<Result>(at position: Int, _ body: (inout JSONValue) throws -> Result) rethrows
    -> Result
  {
    var object = takeObject()
    defer { self = .object(object) }
    return try object.update(at: position, body)
  }

  /// An element; nil where there is none. Setting replaces one that is there, and removes it when set to nil.
  package subscript(_ index: Int) -> JSONValue? {
    get {
      guard case .array(let items) = self, items.indices.contains(index) else { return nil }
      return items[index]
    }
    set {
      guard case .array(var items) = self, items.indices.contains(index) else { return }
      self = .null
      if let newValue { items[index] = newValue } else { items.remove(at: index) }
      self = .array(items)
    }
  }

  /// What a path of fields leads to.
  @_disfavoredOverload
  package func at(_ path: String...) -> JSONValue? {
    var value = self
    for name in path {
      guard let next = value[name] else { return nil }
      value = next
    }
    return value
  }

  /// The same without an array of names, for what is asked most.
  package func at(_ outer: String, _ inner: String) -> JSONValue? { self[outer]?[inner] }

  /// Sets the field at the end of a path, making the objects on the way.
  @_disfavoredOverload
  package mutating func set(_ path: String..., to value: JSONValue) { put(path[...], value) }

  /// The same without an array of names.
  package mutating func set(_ outer: String, _ inner: String, to value: JSONValue) {
    guard let at = position(of: outer) else {
      self[outer] = .object([inner: value])
      return
    }
    updateField(at: at) { $0[inner] = value }
  }

  private mutating func put(_ path: ArraySlice<String>, _ value: JSONValue) {
    guard let first = path.first else {
      self = value
      return
    }
    if let at = position(of: first) { return updateField(at: at) { $0.put(path.dropFirst(), value) } }
    var inner = JSONValue.null
    inner.put(path.dropFirst(), value)
    self[first] = inner
  }

  /// Removes the field at the end of a path, and nothing on the way to it.
  @_disfavoredOverload
  package mutating func remove(_ path: String...) {
    // Taking nothing would still copy what is shared on the way.
    if path.reduce(Optional(self), { $0?[$1] }) != nil { take(path[...]) }
  }

  /// The same without an array of names.
  package mutating func remove(_ outer: String, _ inner: String) {
    guard let at = position(of: outer, where: { $0?.position(of: inner) != nil }) else { return }
    updateField(at: at) { $0[inner] = nil }
  }

  private mutating func take(_ path: ArraySlice<String>) {
    guard let first = path.first, let at = position(of: first) else { return }
    if path.count == 1 { self[first] = nil } else { updateField(at: at) { $0.take(path.dropFirst()) } }
  }

  /// Changes what a path leads to, in place; nil where it leads nowhere.
  @discardableResult
  package mutating func update<Result>(
    _ path: String..., body: (inout JSONValue) throws -> Result
  ) rethrows -> Result? {
    try change(path[...], body)
  }

  private mutating func change<Result>(
    _ path: ArraySlice<String>, _ body: (inout JSONValue) throws -> Result
  ) rethrows -> Result? {
    guard let first = path.first else { return try body(&self) }
    guard let at = position(of: first) else { return nil }
    return try updateField(at: at) { try $0.change(path.dropFirst(), body) }
  }
}

/// What every object of the API has.
extension JSONValue {
  package var apiVersion: String { self["apiVersion"]?.string ?? "" }
  package var kind: String { self["kind"]?.string ?? "" }
  package var name: String { at("metadata", "name")?.string ?? "" }
  package var namespace: String { at("metadata", "namespace")?.string ?? "" }
  package var uid: String { at("metadata", "uid")?.string ?? "" }
  package var resourceVersion: String { at("metadata", "resourceVersion")?.string ?? "" }
  package var labels: JSONObject { at("metadata", "labels")?.object ?? JSONObject() }
  package var annotations: JSONObject { at("metadata", "annotations")?.object ?? JSONObject() }
  /// Of all annotations' keys and values together, in bytes.
  package static let annotationsLimit = 256 * 1024

  package static let mirrorAnnotation = "kubernetes.io/config.mirror"
  /// What the kubelet shows of a pod that it has from a file. Nobody but the kubelet decides about such a
  /// pod.
  package var isMirrorPod: Bool { annotations[Self.mirrorAnnotation] != nil }
}
