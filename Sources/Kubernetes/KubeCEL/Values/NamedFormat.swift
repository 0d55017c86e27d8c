internal import CEL
internal import KubeObject
internal import StringFormats

/// The value of `format.dns1123Label()` and its like.
struct NamedFormat: LibraryValue {
  static let type = CELType.object(ObjectType("kubernetes.NamedFormat"))

  private let name: String
  /// The length of the pattern that Kubernetes charges for.
  private let patternLength: UInt64
  private let problems: @Sendable (String) -> [String]

  private init(_ name: String, _ patternLength: UInt64, _ problems: @escaping @Sendable (String) -> [String])
  {
    self.name = name
    self.patternLength = patternLength
    self.problems = problems
  }

  func equals(_ other: CELValue) throws(EvaluationError) -> Bool { try name == peer(other).name }

  private static let names: [NamedFormat] = [
    NamedFormat("dns1123Label", 30, NameRules.dnsLabel),
    NamedFormat("dns1123Subdomain", 60, NameRules.dnsSubdomain),
    NamedFormat("dns1035Label", 30, NameRules.dns1035Label),
  ]

  private static let others: [NamedFormat] = [
    NamedFormat("qualifiedName", 60, NameRules.qualifiedName),
    NamedFormat("labelValue", 40, NameRules.labelValue),
    NamedFormat("uuid", 70) { TextFormat.uuid.accepts($0) ? [] : ["does not match the UUID format"] },
    NamedFormat("byte", 84) { TextFormat.byte.accepts($0) ? [] : ["invalid base64"] },
    NamedFormat("date", 71) { TextFormat.date.accepts($0) ? [] : ["invalid date"] },
    NamedFormat("datetime", 71) { TextFormat.datetime.accepts($0) ? [] : ["invalid datetime"] },
    NamedFormat("uri", 1103) { text in
      do throws(FormatError) { try RequestURL.check(text) } catch { return [error.message] }
      return []
    },
  ]

  private static let all = names + names.map(\.prefixFormat) + others

  /// The format of a `generateName`, which may end in a dash. Kubernetes puts one letter for its last two bytes.
  private var prefixFormat: NamedFormat {
    NamedFormat(name + "Prefix", patternLength) { text in
      let bytes = text.utf8
      guard bytes.count > 1, bytes.last == UInt8(ascii: "-") else { return problems(text) }
      return problems(String(decoding: bytes.dropLast(2), as: UTF8.self) + "a")
    }
  }

  static let functions: [Function] =
    lookups
    + all.map { format in
      Function.global("format." + format.name, [], type) { _ in .opaque(format) }
    }

  private static let lookups: [Function] = [
    .global("format.named", [.string], .optional(type)) { call throws(EvaluationError) in
      let name = try call.string(0)
      return .optional(all.first { $0.name == name }.map { .opaque($0) })
    },
    .member("validate", [type, .string], .optional(.list(.string)), cost: cost) {
      call throws(EvaluationError) in
      let problems = try call.opaque(0, as: Self.self).problems(call.string(1))
      return .optional(problems.isEmpty ? nil : .strings(problems))
    },
  ]

  private static let cost: Overload.Cost = { call, _ in
    call[0].opaque(Self.self).map { RuntimeCost.search(in: call[1], patternLength: $0.patternLength) } ?? 1
  }
}
