import Bytes
import KubeObject
import Testing

@testable import NetworkPolicies

/// What the API's documentation says, for one connection at a time and straight from the objects.
private struct PlainModel {
  let objects: [String: [ObjectKey: JSONValue]]
  /// The pods that have addresses of their own.
  let pods: [IPAddress: JSONValue]

  func allows(_ connection: Connection) -> Bool {
    allows(connection, "Egress", pod: connection.source, peer: connection.destination)
      && allows(connection, "Ingress", pod: connection.destination, peer: connection.source)
  }

  private func allows(_ connection: Connection, _ type: String, pod: IPAddress, peer: IPAddress) -> Bool {
    // The other node enforces the policies of its own pods.
    guard let pod = pods[pod], pod.string(at: "spec", "nodeName") == "node" else { return true }
    let specs = (objects["networkpolicies"] ?? [:]).values.filter { $0.namespace == pod.namespace }
      .map { $0.value(at: "spec") }
      .filter { $0.strings(at: "policyTypes").contains(type) && selects($0["podSelector"], pod) }
    return specs.isEmpty
      || specs.flatMap { $0.array(at: type.lowercased()) }.contains { rule in
        let (peers, ports) = (rule.array(at: type == "Egress" ? "to" : "from"), rule.array(at: "ports"))
        return (peers.isEmpty || peers.contains { admits($0, peer, pod.namespace) })
          && (ports.isEmpty || ports.contains { admits($0, connection) })
      }
  }

  private func selects(_ selector: JSONValue?, _ object: JSONValue?) -> Bool {
    (try? LabelSelector(selector ?? [:]))?.matches { object?.labels[$0]?.string } == true
  }

  private func admits(_ peer: JSONValue, _ address: IPAddress, _ namespace: String) -> Bool {
    if let block = peer["ipBlock"] {
      return CIDR(block.string(at: "cidr"))?.contains(address) == true
        && !block.strings(at: "except").contains { CIDR($0)?.contains(address) == true }
    }
    guard let pod = pods[address], selects(peer["podSelector"], pod) else { return false }
    guard let namespaces = peer["namespaceSelector"] else { return pod.namespace == namespace }
    return selects(namespaces, objects["namespaces"]?[ObjectKey(name: pod.namespace)])
  }

  private func admits(_ port: JSONValue, _ connection: Connection) -> Bool {
    guard port.string(at: "protocol").lowercased() == connection.transport else { return false }
    guard let first = port["port"] else { return true }
    let number = Int64(connection.port)
    if let first = first.int64 { return first <= number && number <= port["endPort"]?.int64 ?? first }
    return (pods[connection.destination]?.array(at: "spec", "containers") ?? []).flatMap {
      $0.array(at: "ports")
    }
    .contains {
      $0["name"] == first && $0["protocol"] == port["protocol"] && $0["containerPort"]?.int64 == number
    }
  }
}

private struct RandomCluster {
  static let namespaces = ["a", "b", "c"]
  static let podCount = 8

  var random: SplitMix64
  var harness: PolicyHarness

  mutating func pick<Value>(_ values: Value...) -> Value {
    values[Int.random(in: values.indices, using: &random)]
  }

  mutating func list(_ item: (inout Self) -> String) -> String {
    "[" + (0..<pick(0, 1, 1, 2, 3)).map { _ in item(&self) }.joined(separator: ", ") + "]"
  }

  mutating func labels() -> String { pick("", "x: p", "x: q", "x: p, z: p", "z: q") }

  mutating func selector() -> String {
    let expression = pick("In, values: [p, q]", "NotIn, values: [p]", "Exists", "DoesNotExist")
    return pick(
      "{}", "{matchLabels: {\(labels())}}", "{matchExpressions: [{key: x, operator: \(expression)}]}")
  }

  mutating func peer() -> String {
    let block = pick(
      "0.0.0.0/0", "0.0.0.0/0, except: [0.0.0.0/8, 10.0.1.0/30, 10.0.1.0/31, 255.0.0.0/8]", "10.0.2.4/30",
      "10.0.0.0/8, except: [10.0.2.0/24]", "'::/0', except: ['fd00:2::/126']", "'fd00:1::/125'")
    let (pods, namespaces) = ("podSelector: \(selector())", "namespaceSelector: \(selector())")
    return "{\(pick(pods, namespaces, "\(pods), \(namespaces)", "ipBlock: {cidr: \(block)}"))}"
  }

  mutating func port() -> String {
    let number = pick("", "port: 80", "port: 81", "port: 81, endPort: 90", "port: web", "port: web")
    return "{protocol: \(pick("TCP", "TCP", "UDP", "SCTP")), \(number)}"
  }

  mutating func change() throws {
    let (namespace, number) = (
      pick("a", "a", "b", "c"), Int.random(in: 2..<2 + Self.podCount, using: &random)
    )
    let home = Self.namespaces[number % 3]
    switch Int.random(in: 0..<20, using: &random) {
    case 0..<7:
      let ingress = list { "{from: \($0.list { $0.peer() }), ports: \($0.list { $0.port() })}" }
      let egress = list { "{to: \($0.list { $0.peer() }), ports: \($0.list { $0.port() })}" }
      let types = pick("Ingress", "Egress", "Ingress, Egress")
      let spec = "podSelector: \(selector()), policyTypes: [\(types)], ingress: \(ingress), egress: \(egress)"
      let name = pick("p", "q")
      try harness.addPolicy(name, in: namespace, spec)
    case 7..<10:
      let key = ObjectKey(namespace: namespace, name: pick("p", "q"))
      harness.set("networkpolicies", key, to: nil)
    case 10..<16:
      let port = "{name: web, protocol: \(pick("TCP", "UDP")), containerPort: \(pick(80, 81))}"
      let (labels, isLocal, ports) = (labels(), pick(true, false), pick("", port))
      try harness.addPod(
        "p\(number)", number, in: home, labels: labels, isLocal: isLocal,
        spec: "containers: [{ports: [\(ports)]}]")
    case 16:
      let key = ObjectKey(namespace: home, name: "p\(number)")
      harness.set("pods", key, to: nil)
      harness.attachments.removeAll { $0.pod == key }
    case 17: harness.restart()
    default:
      let object = try yaml("metadata: {name: \(namespace), labels: {\(labels())}}")
      harness.put("namespaces", object)
    }
  }

  var model: PlainModel {
    var pods: [IPAddress: JSONValue] = [:]
    for (key, pod) in harness.objects["pods"] ?? [:] {
      let attached = harness.attachments.filter { $0.pod == key }.flatMap(\.addresses)
      for address in attached + pod.array(at: "status", "podIPs").map({ ip($0.string(at: "ip")) }) {
        pods[address] = pod
      }
    }
    return PlainModel(objects: harness.objects, pods: pods)
  }
}

@Suite struct RandomPolicyTests {
  @Test(arguments: 0..<12)
  func `the tables agree with a plain model while everything changes`(seed: Int) throws {
    // Small slices make every update one of several.
    let limits = seed % 2 == 0 ? PeerIndex.Limits() : PeerIndex.Limits(stepWork: 1, stepAdditions: 1)
    var cluster = RandomCluster(
      random: SplitMix64(seed: UInt64(seed)), harness: try PolicyHarness(limits: limits))
    for name in RandomCluster.namespaces {
      cluster.harness.put("namespaces", try yaml("metadata: {name: \(name)}"))
    }
    var verdicts: [Bool: Int] = [:]

    for round in 0..<25 {
      for _ in 0..<3 {
        try cluster.change()
        let steps = cluster.pick(0, 1, 2)
        cluster.harness.settle(steps: steps)
      }
      cluster.harness.settle()

      let model = cluster.model
      let addresses = model.pods.keys.sorted() + ["192.0.2.1", "255.0.0.1", "2001:db8::1"].map(ip)
      for source in addresses {
        for destination in addresses where destination != source && destination.family == source.family {
          let connection = Connection(
            source: source, destination: destination,
            transport: cluster.pick("tcp", "tcp", "udp", "sctp", "icmp"),
            port: cluster.pick(80, 80, 81, 90, 91))
          let isAllowed = model.allows(connection)
          verdicts[isAllowed, default: 0] += 1
          try #require(
            cluster.harness.kernel.allows(connection) == isAllowed,
            "round \(round): \(source.text) to \(destination.text) \(connection.transport) \(connection.port)"
          )
        }
      }
    }

    #expect(verdicts.count == 2)
  }
}
