package import CEL
package import KubeObject
internal import StringFormats

/// The CEL environment of the expressions that select devices (KEP-4381). Its only variable is `device`.
package enum DeviceEnvironment {
  package static let attribute = DeclaredType(.dyn, maxElements: 64)
  package static let device = DeclaredType.object(
    "kubernetes.DRADevice",
    [
      ObjectType.Field("driver", DeclaredType(.string, maxElements: 63)),
      ObjectType.Field("allowMultipleAllocations", DeclaredType(.bool, maxElements: 1)),
      ObjectType.Field("attributes", byDomainAndName(attribute)),
      ObjectType.Field("capacity", byDomainAndName(DeclaredType(KubeEnvironment.quantityType))),
    ])

  package static let environment = KubeEnvironment.base.extended(
    variables: [Environment.Variable("device", device.type)], macros: [bind])

  /// `cel.bind(name, value, body)`.
  private static let bind = Macro("bind", argumentCount: 3) { builder, target, arguments throws(Issue) in
    guard target?.identifier == "cel" else { return nil }
    guard let name = arguments[0].identifier else {
      throw Issue("cel.bind() variable names must be simple identifiers", at: arguments[0])
    }
    return builder.bind(name, to: arguments[1], in: arguments[2])
  }

  private static func byDomainAndName(_ value: DeclaredType) -> DeclaredType {
    let byName = DeclaredType.map(DeclaredType(.string, maxElements: 32), value, maxElements: 32)
    return .map(DeclaredType(.string, maxElements: 63), byName, maxElements: 32)
  }

  /// The value of `device`. The names of attributes and capacities have the form `DOMAIN/NAME`.
  package static func value(
    driver: String, allowsMultipleAllocations: Bool, attributes: [String: CELValue],
    capacity: [String: Quantity]
  ) -> CELValue {
    let amounts = capacity.mapValues {
      CELValue.opaque(QuantityValue(amount: $0, scale: QuantityValue.scale(of: $0.canonical, $0.format)))
    }
    let fields: [CELMap.Entry] = [
      (.string("driver"), .string(driver)),
      (.string("allowMultipleAllocations"), .bool(allowsMultipleAllocations)),
      (.string("attributes"), grouped(attributes)), (.string("capacity"), grouped(amounts)),
    ]
    return .map(CELMap(fields))
  }

  /// The value of an attribute of type `version`, or nil if the text is no semantic version.
  package static func version(_ text: String) -> CELValue? {
    (try? SemanticVersion(text)).map { .opaque(SemverValue(version: $0, byteCount: text.utf8.count)) }
  }

  /// An unknown domain reads as an empty map, so that an expression can test for another vendor's attribute.
  private static func grouped(_ values: [String: CELValue]) -> CELValue {
    var domains: [String: [CELMap.Entry]] = [:]
    for (name, value) in values.sorted(by: { $0.key < $1.key }) {
      let domain = name.prefix { $0 != "/" }
      domains[String(domain), default: []].append((.string(String(name.dropFirst(domain.count + 1))), value))
    }
    let entries: [CELMap.Entry] = domains.sorted { $0.key < $1.key }.map {
      (.string($0.key), .map(CELMap($0.value)))
    }
    return .map(CELMap(entries, fallback: .map(CELMap([]))))
  }
}
