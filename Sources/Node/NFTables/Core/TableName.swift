/// A table of nftables, and the input for nft that fills it.
package struct TableName: Sendable {
  /// The raw values are the kernel's `NFPROTO_*`.
  package enum Family: UInt8, Sendable {
    case inet = 1
    case bridge = 7
  }

  package let family: Family
  package let name: String

  package init(_ family: Family, _ name: String) {
    self.family = family
    self.name = name
  }

  /// As nft writes it, such as `inet tern-proxy`.
  package var text: String { "\(family == .inet ? "inet" : "bridge") \(name)" }

  /// Adds sets and chains, and the table if it is missing.
  package func additionScript(declarations: [String], chains: [Chain]) -> String {
    var script = "table \(text) {\n"
    for line in declarations { script += "  \(line)\n" }
    for chain in chains {
      let lines = (chain.hook.map { ["type \($0);"] } ?? []) + chain.rules
      script += "  chain \(chain.name) {\n\(lines.map { "    \($0)\n" }.joined())  }\n"
    }
    return script + "}\n"
  }

  /// Replaces the whole table in one step. The text of an element is `SetElement.text`, and any options.
  package func replacementScript(
    declarations: [String], chains: [Chain], elements: [(set: String, text: String)]
  ) -> String {
    // Adding it first makes the deletion succeed in either case.
    var script = "add table \(text)\ndelete table \(text)\n"
    script += additionScript(declarations: declarations, chains: chains)
    var lines: [String: String] = [:]
    for element in elements { lines[element.set, default: ""] += "  \(element.text),\n" }
    for (set, lines) in lines.sorted(by: { $0.key < $1.key }) {
      script += "add element \(text) \(set) {\n\(lines)}\n"
    }
    return script
  }
}
