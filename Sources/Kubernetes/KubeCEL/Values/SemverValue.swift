internal import CEL
internal import StringFormats

/// The value of `semver(text)`.
struct SemverValue: LibraryValue {
  static let type = CELType.object(ObjectType("kubernetes.Semver"))

  let version: SemanticVersion
  let byteCount: Int

  func equals(_ other: CELValue) throws(EvaluationError) -> Bool { try version == peer(other).version }

  static let functions: [Function] =
    parsers([.string]) + parsers([.string, .bool]) + parts + comparisons { $0.version }

  private static let parts: [Function] = ["major", "minor", "patch"].enumerated().map { index, name in
    property(name, .int) { .int(Int64(truncatingIfNeeded: $0.version.numbers[index])) }
  }

  private static func parsers(_ parameters: [CELType]) -> [Function] {
    [
      .global("semver", parameters, type, cost: RuntimeCost.traversal, parse),
      .global("isSemver", parameters, .bool, cost: RuntimeCost.traversal) { .bool((try? parse($0)) != nil) },
    ]
  }

  /// The second argument says whether to normalize the text.
  private static func parse(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let text = try call.string(0)
    do throws(FormatError) {
      let version = try call.last?.bool == true ? SemanticVersion(normalizing: text) : SemanticVersion(text)
      return .opaque(SemverValue(version: version, byteCount: text.utf8.count))
    } catch {
      throw .failed(error.message)
    }
  }
}
