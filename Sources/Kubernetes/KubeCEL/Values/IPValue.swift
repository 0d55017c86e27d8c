internal import CEL
internal import KubeObject
internal import StringFormats

/// The value of `ip(text)`. It has no zone and is not IPv4-mapped.
struct IPValue: LibraryValue {
  static let type = CELType.opaque("net.IP")

  let address: IPAddress

  func equals(_ other: CELValue) throws(EvaluationError) -> Bool { try address == peer(other).address }

  static let functions: [Function] = [
    .global("ip", [.string], type, cost: RuntimeCost.traversal) { call throws(EvaluationError) in
      .opaque(try IPValue(parsing: call.string(0)))
    },
    .global("isIP", [.string], .bool, cost: RuntimeCost.traversal) { call throws(EvaluationError) in
      .bool((try? IPValue(parsing: call.string(0))) != nil)
    },
    .global("ip.isCanonical", [.string], .bool, cost: RuntimeCost.rewrite) { call throws(EvaluationError) in
      .bool(try IPValue(parsing: call.string(0)).address.text == call.string(0))
    },
    .global("string", [type], .string) { call throws(EvaluationError) in
      .string(try call.opaque(0, as: Self.self).address.text)
    },
    property("family", .int) { .int($0.address.isIPv6 ? 6 : 4) },
    property("isUnspecified", .bool) { .bool($0.address.isUnspecified) },
    property("isLoopback", .bool) { .bool($0.address.isLoopback) },
    property("isLinkLocalMulticast", .bool) { .bool($0.address.isLinkLocalMulticast) },
    property("isLinkLocalUnicast", .bool) { .bool($0.address.isLinkLocal) },
    property("isGlobalUnicast", .bool) { .bool($0.address.isGlobalUnicast) },
  ]

  static func refuseMapped(_ address: IPAddress, _ text: String) throws(EvaluationError) {
    if address.unmapped != address {
      throw .failed("IPv4-mapped IPv6 address \(goQuoted(text)) is not allowed")
    }
  }
}

extension IPValue {
  init(parsing text: String) throws(EvaluationError) {
    let hasZone: Bool
    do {
      (address, hasZone) = try AddressSyntax.address(text)
    } catch {
      throw .failed(
        "IP Address \(goQuoted(text)) parse error during conversion from string: \(error.message)")
    }
    if hasZone { throw .failed("IP address \(goQuoted(text)) with zone value is not allowed") }
    try Self.refuseMapped(address, text)
  }
}
