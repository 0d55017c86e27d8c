/// The values in a page of the Prometheus text format, by name; of a name with labels, the sum.
package struct PrometheusText {
  private var values: [ArraySlice<UInt8>: Double] = [:]
  /// By name, the labels of the series whose value is 1.
  private var activeLabels: [ArraySlice<UInt8>: [ArraySlice<UInt8>]] = [:]

  /// It goes by bytes, since splitting a page into characters takes longer than the server takes to write it.
  package init(_ page: String) {
    let space = UInt8(ascii: " ")
    for line in Array(page.utf8).split(separator: UInt8(ascii: "\n")) where line.first != UInt8(ascii: "#") {
      let name = line.prefix { $0 != UInt8(ascii: "{") && $0 != space }
      // A label's value may hold a space, so the number is what follows the closing brace.
      let rest = line[(line.lastIndex(of: UInt8(ascii: "}")).map { $0 + 1 } ?? name.endIndex)...]
      let digits = rest.drop { $0 == space }.prefix { $0 != space }
      guard let number = Double(String(decoding: digits, as: UTF8.self)) else { continue }
      values[name, default: 0] += number
      if number == 1 { activeLabels[name, default: []].append(line[name.endIndex..<rest.startIndex]) }
    }
  }

  package subscript(name: String) -> Double? { values[ArraySlice(name.utf8)] }

  /// The labels of each series of this name whose value is 1. Their values must be plain words.
  func activeSeries(_ name: String) -> [[String: String]] {
    activeLabels[ArraySlice(name.utf8), default: []].map { text in
      var labels: [String: String] = [:]
      for pair in String(decoding: text.dropFirst().dropLast(), as: UTF8.self).split(separator: ",") {
        let parts = pair.split { $0 == "=" || $0 == "\"" }
        if parts.count == 2 { labels[String(parts[0])] = String(parts[1]) }
      }
      return labels
    }
  }

  /// A count; nil when it is missing or is no whole number that fits.
  package func count(_ name: String) -> UInt64? {
    guard let value = self[name], value >= 0, value < 1e18 else { return nil }
    return UInt64(value)
  }
}
