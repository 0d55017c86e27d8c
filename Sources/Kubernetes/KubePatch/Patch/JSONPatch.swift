package import KubeObject

/// RFC 6902: operations on places of a document, one after the other; all of them or none.
package enum JSONPatch {
  /// Upstream's limits: this many operations, and copies that let the document grow by so many bytes.
  package static let maxOperations = 10_000
  package static let maxCopiedBytes = 3 * 1024 * 1024

  package static func apply(_ patch: JSONValue, to target: JSONValue) throws(PatchError) -> JSONValue {
    guard case .array(let operations) = patch else {
      throw .malformed("json: cannot unmarshal object into Go value of type jsonpatch.Patch")
    }
    guard operations.count <= maxOperations else {
      throw PatchError(
        fault: .tooLarge,
        message: "The allowed maximum operations in a JSON patch is \(maxOperations), got \(operations.count)"
      )
    }
    var result = target
    var copied = 0
    for operation in operations { try apply(operation, &result, &copied) }
    return result
  }

  private static func apply(
    _ operation: JSONValue, _ document: inout JSONValue, _ copied: inout Int
  ) throws(PatchError) {
    let kind = operation["op"]?.string ?? ""
    let path = try pointer(operation, "path", kind)
    switch kind {
    case "add":
      try add(try fitting(try value(operation, kind), path), at: path.steps[...], in: &document, path, kind)
    case "remove":
      _ = try remove(at: path.steps[...], in: &document, path, kind)
    case "replace":
      let value = try fitting(try value(operation, kind), path)
      guard find(path, in: document) != nil else {
        // Departs from section 4.3 as upstream does: a member that isn't there, as no zero is, can be
        // replaced.
        guard find(path, in: document, above: 1)?.object != nil else { throw missing(kind, path) }
        return try add(value, at: path.steps[...], in: &document, path, kind)
      }
      _ = change(path.steps[...], in: &document) { $0 = value }
    case "move":
      let from = try pointer(operation, "from", kind)
      let value = try remove(at: from.steps[...], in: &document, from, kind)
      // What moves down has to be looked through, at the cost of a copy.
      if path.steps.count > from.steps.count { try charge(try fitting(value, path), &copied) }
      try add(value, at: path.steps[...], in: &document, path, kind)
    case "copy":
      let from = try pointer(operation, "from", kind)
      guard let found = find(from, in: document) else { throw missing(kind, from) }
      let value = try fitting(found, path)
      try charge(value, &copied)
      try add(value, at: path.steps[...], in: &document, path, kind)
    case "test":
      let expected = operation["value"] ?? .null
      guard (find(path, in: document) ?? .null) == expected else {
        throw PatchError(fault: .testFailed, message: "testing value \(path) failed: test failed")
      }
    default: throw .malformed("Unexpected kind: \(kind)")
    }
  }

  private static func charge(_ value: JSONValue, _ copied: inout Int) throws(PatchError) {
    copied += value.encoded().count
    guard copied <= maxCopiedBytes else {
      throw PatchError(
        fault: .tooLarge, message: "the copies of a JSON patch are larger than \(maxCopiedBytes) bytes")
    }
  }

  /// The value, unless the document would become deeper by it than one that is sent may be.
  private static func fitting(_ value: JSONValue, _ path: JSONPointer) throws(PatchError) -> JSONValue {
    guard isWithin(value, JSONLimits.request.maxDepth - path.steps.count) else {
      throw PatchError(fault: .tooLarge, message: "exceeded max depth")
    }
    return value
  }

  private static func isWithin(_ value: JSONValue, _ levels: Int) -> Bool {
    guard levels >= 0 else { return false }
    switch value {
    case .array(let items): return items.allSatisfy { isWithin($0, levels - 1) }
    case .object(let fields): return fields.allSatisfy { isWithin($0.value, levels - 1) }
    default: return true
    }
  }

  private static func pointer(
    _ operation: JSONValue, _ name: String, _ kind: String
  ) throws(PatchError) -> JSONPointer {
    guard let text = operation[name]?.string else {
      throw .malformed("\(kind) operation: missing or invalid \(name)")
    }
    guard let pointer = JSONPointer(text) else {
      throw .unfitting("\(kind) operation does not apply: doc is missing path: \"\(text)\": missing value")
    }
    return pointer
  }

  private static func value(_ operation: JSONValue, _ kind: String) throws(PatchError) -> JSONValue {
    guard let value = operation["value"] else { throw .malformed("\(kind) operation: missing value") }
    return value
  }

  private static func missing(_ kind: String, _ path: JSONPointer) -> PatchError {
    .unfitting("\(kind) operation does not apply: doc is missing path: \"\(path)\": missing value")
  }

  private static func find(_ path: JSONPointer, in document: JSONValue, above: Int = 0) -> JSONValue? {
    var value = document
    for step in path.steps.dropLast(above) {
      let next: JSONValue?
      switch value {
      case .object(let object): next = object[step.text]
      case .array(let items): next = index(step.text, items.count - 1).map { items[$0] }
      default: next = nil
      }
      guard let next else { return nil }
      value = next
    }
    return value
  }

  /// Up to `last`; negative ones, which some libraries take, are refused, as are leading zeros.
  private static func index(_ text: String, _ last: Int) -> Int? {
    guard let first = text.utf8.first, first &- 48 < 10, text == "0" || first != UInt8(ascii: "0"),
      let index = Int(text), index <= last
    else { return nil }
    return index
  }

  private static func add(
    _ value: JSONValue, at steps: ArraySlice<ExactText>, in document: inout JSONValue, _ path: JSONPointer,
    _ kind: String
  ) throws(PatchError) {
    guard let step = steps.last?.text else { return document = value }
    let isAdded = change(steps.dropLast(), in: &document) { parent -> Bool? in
      if parent.object != nil {
        parent[step] = value
        return true
      }
      return changeItems(&parent) { items in
        guard let at = step == "-" ? items.count : index(step, items.count) else { return false }
        items.insert(value, at: at)
        return true
      }
    }
    guard let isAdded else { throw missing(kind, path) }
    guard isAdded else {
      throw .unfitting(
        "\(kind) operation does not apply: doc is missing path: \"\(path)\": "
          + "Unable to access invalid index: \(step): invalid index referenced")
    }
  }

  private static func remove(
    at steps: ArraySlice<ExactText>, in document: inout JSONValue, _ path: JSONPointer, _ kind: String
  ) throws(PatchError) -> JSONValue {
    guard let step = steps.last?.text else { throw missing(kind, path) }
    let removed = change(steps.dropLast(), in: &document) { parent -> JSONValue? in
      if parent.object != nil { return parent[step].take() }
      return changeItems(&parent) { items in index(step, items.count - 1).map { items.remove(at: $0) } }
    }
    guard let removed else { throw missing(kind, path) }
    return removed
  }

  /// Changes what the steps lead to without copying what holds it; nil where they lead nowhere.
  private static func change<Result>(
    _ steps: ArraySlice<ExactText>, in value: inout JSONValue, _ body: (inout JSONValue) -> Result?
  ) -> Result? {
    guard let step = steps.first?.text else { return body(&value) }
    if let result = value.update(step, body: { change(steps.dropFirst(), in: &$0, body) }) { return result }
    return changeItems(&value) { items in
      index(step, items.count - 1).flatMap { change(steps.dropFirst(), in: &items[$0], body) }
    }
  }

  private static func changeItems<Result>(
    _ value: inout JSONValue, _ body: (inout [JSONValue]) -> Result?
  ) -> Result? {
    guard var items = value.array else { return nil }
    value = .null
    defer { value = .array(items) }
    return body(&items)
  }
}
