internal import CEL
internal import KubeObject
internal import StringFormats

/// The value of `cidr(text)`. Its address may have host bits.
struct CIDRValue: LibraryValue {
  static let type = CELType.opaque("net.CIDR")

  let network: CIDR

  func equals(_ other: CELValue) throws(EvaluationError) -> Bool { try network == peer(other).network }

  static let functions: [Function] = [
    .global("cidr", [.string], type, cost: RuntimeCost.traversal) { call throws(EvaluationError) in
      .opaque(CIDRValue(network: try parse(call.string(0))))
    },
    .global("isCIDR", [.string], .bool, cost: RuntimeCost.traversal) { call throws(EvaluationError) in
      .bool((try? parse(call.string(0))) != nil)
    },
    .global("string", [type], .string) { call throws(EvaluationError) in
      let network = try call.opaque(0, as: Self.self).network
      return .string("\(network.address.text)/\(network.prefix)")
    },
    .member("containsIP", id: "cidr_contains_ip_string", [type, .string], .bool, cost: ipCost, containsIP),
    .member("containsIP", [type, IPValue.type], .bool, containsIP),
    .member(
      "containsCIDR", id: "cidr_contains_cidr_string", [type, .string], .bool, cost: cidrCost, containsCIDR),
    .member("containsCIDR", [type, type], .bool, containsCIDR),
    property("ip", IPValue.type) { .opaque(IPValue(address: $0.network.address)) },
    property("prefixLength", .int) { .int(Int64($0.network.prefix)) },
    property("masked", type) {
      .opaque(CIDRValue(network: CIDR(address: $0.network.network, prefix: $0.network.prefix) ?? $0.network))
    },
  ]

  private static let ipCost: Overload.Cost = { call, _ in
    Overload.traversalCost(2 * prefixBytes(call))
      + Overload.traversalCost(call[1].string == nil ? 0 : call[1].costSize)
  }

  private static let cidrCost: Overload.Cost = { call, _ in
    ipCost(call, nil) + Overload.traversalCost(prefixBytes(call)) + 1
  }

  private static func prefixBytes(_ call: Arguments) -> UInt64 {
    UInt64((call[0].opaque(Self.self)?.network.prefix ?? 1) + 7) / 8
  }

  private static func containsIP(_ call: Arguments) throws(EvaluationError) -> CELValue {
    // Kubernetes loses the reason why a text is not an address.
    guard let other = call[1].opaque(IPValue.self) ?? (try? IPValue(parsing: call.string(1))) else {
      throw .noSuchOverload
    }
    return .bool(try call.opaque(0, as: Self.self).network.contains(other.address))
  }

  private static func containsCIDR(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let network = try call.opaque(0, as: Self.self).network
    let other = if let value = call[1].opaque(Self.self) { value.network } else { try parse(call.string(1)) }
    return .bool(network.prefix <= other.prefix && network.contains(other.address))
  }

  private static func parse(_ text: String) throws(EvaluationError) -> CIDR {
    let prefix = "network address parse error during conversion from string: "
    let network: CIDR
    do {
      network = try AddressSyntax.network(text)
    } catch {
      throw .failed(prefix + prefix + error.message)
    }
    do {
      try IPValue.refuseMapped(network.address, text)
    } catch {
      throw .failed(prefix + error.description)
    }
    return network
  }
}
