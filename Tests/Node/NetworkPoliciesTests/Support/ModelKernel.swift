import KubeObject
import NFTables
import Testing

@testable import NetworkPolicies

struct Connection {
  var source: IPAddress
  var destination: IPAddress
  var transport = "tcp"
  var port = 80
  /// The address and port that the client has dialed, if it goes through a Service.
  var service: (address: IPAddress, port: Int)?
}

/// Takes updates as strictly as the kernel does, and judges connections by the text of the profiles' rules.
struct ModelKernel {
  private(set) var isLoaded = false
  private(set) var chains: [String: [[String]]] = [:]
  private(set) var sets: Set<String> = []
  private(set) var elements: [SetElement: SetElement.Value] = [:]

  mutating func apply(_ update: PolicyUpdate) {
    if update.tables != nil { self = ModelKernel(isLoaded: true) }
    #expect(isLoaded)
    for declaration in update.newSets {
      #expect(sets.insert(String(declaration.split(separator: " ")[1])).inserted)
    }
    for chain in update.newChains {
      let rules = chain.rules.filter { $0.hasSuffix(" return") }.map(Self.words)
      #expect(chains.updateValue(rules, forKey: chain.name) == nil && chain.rules.last == "drop")
    }
    for element in update.guardian.removed + update.filter.removed {
      #expect(elements.removeValue(forKey: SetElement(set: element.set, key: element.key)) != nil)
    }
    for element in update.filter.added + update.guardian.added {
      #expect(
        elements.updateValue(element.value, forKey: SetElement(set: element.set, key: element.key)) == nil)
      #expect(!element.set.hasPrefix("peers-") || sets.contains(element.set))
    }
    for name in update.unusedChains { #expect(chains.removeValue(forKey: name) != nil) }
    for name in update.unusedSets { #expect(sets.remove(name) != nil) }
    elements = elements.filter { !update.unusedSets.contains($0.key.set) }
    for case .jump(let chain) in elements.values { #expect(chains[chain] != nil) }
    let used = chains.values.joined().joined().filter { $0.hasPrefix("@") }
    #expect(used.allSatisfy { sets.contains(String($0.dropFirst())) })
  }

  func isBound(_ address: IPAddress, to port: String) -> Bool {
    elements[SetElement(set: address.family.bindings, key: [.interface(port), .address(address)])] != nil
  }

  func allows(_ connection: Connection) -> Bool {
    [(Direction.egress, connection.source), (.ingress, connection.destination)].allSatisfy { direction, pod in
      let key = SetElement(set: pod.family.profiles(direction), key: [.address(pod)])
      guard case .jump(let chain)? = elements[key] else { return true }
      return chains[chain, default: []].contains { matches($0[...], connection) }
    }
  }

  /// A literal set becomes one word. What is matched before the translation has the first word `original`.
  private static func words(of rule: String) -> [String] {
    rule.replacing(", ", with: ",").replacing("{ ", with: "").replacing(" }", with: "")
      .replacing("ct original proto-dst", with: "original dport")
      .replacing("ct original ip6", with: "original").replacing("ct original ip", with: "original")
      .split(separator: " ").map(String.init)
  }

  private func matches(_ rule: ArraySlice<String>, _ connection: Connection) -> Bool {
    guard rule.count > 1 else { return true }
    let words = Array(rule)
    let (destination, port) =
      (words[0] == "original" ? connection.service : nil) ?? (connection.destination, connection.port)
    let address = words[1] == "saddr" ? connection.source : destination
    func has(_ set: String, _ key: [SetElement.Field]) -> Bool {
      elements[SetElement(set: String(set.dropFirst()), key: key)] != nil
    }
    func covers<Bound: Comparable>(_ value: Bound, _ parse: (Substring) -> Bound?) -> Bool {
      words[2].split(separator: ",").contains { range in
        let bounds = range.split(separator: "-").compactMap(parse)
        return bounds[0] <= value && value <= bounds[bounds.count - 1]
      }
    }
    if words[2] == "." {
      return words[3] == connection.transport
        && has(words[5], [.address(address), .port(UInt16(connection.port))])
        && matches(rule.dropFirst(6), connection)
    }
    let holds =
      switch words[1] {
      case "nfproto": words[2] == address.family.suffix
      case "l4proto": words[2] == connection.transport
      case "dport": covers(port) { Int($0) }
      default:
        words[2].hasPrefix("@") ? has(words[2], [.address(address)]) : covers(address) { IPAddress($0) }
      }
    return holds && matches(rule.dropFirst(3), connection)
  }
}
