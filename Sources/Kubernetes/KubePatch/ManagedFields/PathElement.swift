package import KubeObject

/// A step on the way to a field, in the form that `managedFields` has it: `f:name` a field, `k:{"name":"x"}` an
/// element of a list by its keys, `v:"x"` an element of a set by its value, `i:0` one by its place.
package struct PathElement: Hashable, Sendable {
  package let text: ExactText

  /// nil for a text of no such form.
  init?(_ text: String) {
    let isKnown = text.utf8.withContiguousStorageIfAvailable {
      $0.count >= 2 && $0[1] == UInt8(ascii: ":") && Self.isKind($0[0])
    }
    guard isKnown == true else { return nil }
    self.text = ExactText(text)
  }

  private init(whole: String) { text = ExactText(whole) }

  private static func isKind(_ letter: UInt8) -> Bool {
    switch Unicode.Scalar(letter) {
    case "f", "k", "v", "i": true
    default: false
    }
  }

  static func field(_ name: String) -> PathElement {
    // Appending would copy a long name twice.
    var name = name
    return name.withUTF8 { bytes in
      PathElement(
        whole: String(unsafeUninitializedCapacity: bytes.count + 2) { text in
          (text[0], text[1]) = (UInt8(ascii: "f"), UInt8(ascii: ":"))
          return 2 + text.extracting(2...).initialize(fromContentsOf: bytes)
        })
    }
  }

  static func index(_ index: Int) -> PathElement { PathElement(whole: "i:\(index)") }
  static func value(_ value: JSONValue) -> PathElement { PathElement(whole: value.text(after: "v:")) }

  /// The keys sorted by their names.
  static func keys(_ keys: JSONObject) -> PathElement {
    var sorted = keys
    if !keys.isSorted {
      sorted = JSONObject(minimumCapacity: keys.count)
      for (name, value) in keys.sorted() { sorted.append(name, value) }
    }
    return PathElement(whole: JSONValue.object(sorted).text(after: "k:"))
  }

  /// The name of a field; nil for other steps.
  var fieldName: String? {
    var text = text.text
    return text.withUTF8 { bytes in
      guard bytes.first == UInt8(ascii: "f") else { return nil }
      return String(decoding: UnsafeBufferPointer(rebasing: bytes.dropFirst(2)), as: UTF8.self)
    }
  }

  /// As messages name it: `.spec`, `[name="x"]`.
  package var shown: String {
    let rest = String(text.text.dropFirst(2))
    switch text.text.utf8.first {
    case UInt8(ascii: "f"): return "." + rest
    case UInt8(ascii: "k"):
      guard let keys = try? JSONValue.parse(Array(rest.utf8)).object else { return "[\(rest)]" }
      return "[" + keys.map { "\($0.key)=\($0.value.text)" }.joined(separator: ",") + "]"
    case UInt8(ascii: "v"): return "[=\(rest)]"
    default: return "[\(rest)]"
    }
  }

  static func precedes(_ one: PathElement, _ other: PathElement) -> Bool {
    let (left, right) = (one.text.text.utf8, other.text.text.utf8)
    return left.withContiguousStorageIfAvailable { left in
      right.withContiguousStorageIfAvailable { right in
        left[0] == right[0] ? left.lexicographicallyPrecedes(right) : rank(left[0]) < rank(right[0])
      } == true
    } == true
  }

  /// The kinds are in the order of their letters, but for indices, which come last.
  private static func rank(_ kind: UInt8) -> UInt8 { kind == UInt8(ascii: "i") ? .max : kind }
}
