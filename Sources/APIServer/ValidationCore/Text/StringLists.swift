extension Sequence<String> {
  /// Go's order of strings: by their bytes.
  package func sortedByBytes() -> [String] { sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) } }

  /// Sorted by bytes, each once: the listing of Go's string sets.
  package func sortedUnique() -> [String] {
    var result: [String] = []
    for text in sortedByBytes() {
      if let last = result.last, last.utf8.elementsEqual(text.utf8) { continue }
      result.append(text)
    }
    return result
  }

  package func commaJoined() -> String { joined(separator: ",") }
}
