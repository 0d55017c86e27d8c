/// The result of `tern drain` or `tern undrain`.
package struct DrainReport: Sendable, Encodable {
  var name: String
  var drained: Bool
  /// Each is `NAMESPACE/NAME`.
  var evictedPods: [String] = []
  /// What may fail when the machine is switched off.
  var warnings: [String] = []

  package var text: String {
    guard drained else { return "\(name) is back in use." }
    let result = warnings.isEmpty ? "is drained, and can be switched off" : "is drained"
    let lines =
      warnings.map { "warning: \($0)" } + [
        "\(name) \(result). `tern undrain \(name)` on a master brings it back."
      ]
    return lines.joined(separator: "\n")
  }
}
