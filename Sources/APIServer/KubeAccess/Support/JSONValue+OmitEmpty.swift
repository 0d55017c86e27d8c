package import KubeObject

extension JSONValue {
  /// Sets a field that Go's `omitempty` would leave out when it is empty.
  package mutating func setUnlessEmpty(_ name: String, _ text: String) {
    if !text.isEmpty { self[name] = .string(text) }
  }

  package mutating func setUnlessEmpty(_ name: String, _ texts: [String]) {
    if !texts.isEmpty { self[name] = .strings(texts) }
  }
}
