import Bytes
import CEL
import Foundation
import KubeCEL
import KubeObject
import TestSupport
import Testing

/// A case of google/cel-spec.
private struct ConformanceCase {
  static let path = Checkout.shared("samples/cel/conformance.jsonl")

  static func all() throws -> [ConformanceCase] {
    let lines = [UInt8](try Data(contentsOf: URL(filePath: path))).split(separator: UInt8(ascii: "\n"))
    return try lines.map { ConformanceCase(json: try JSONValue.parse(Array($0))) }
  }

  let json: JSONValue

  var name: String { json["name"]?.string ?? "" }

  /// Returns nil if the case passes, and else what happened.
  func failure(in base: Environment) -> String? {
    let bindings: [(key: String, value: JSONValue)] = json["bindings"]?.object?.sorted() ?? []
    let environment = base.extended(variables: bindings.map { Environment.Variable($0.key, .dyn) })
    let activation = Activation(bindings.map { Self.value($0.value) })
    var budget = CostBudget()
    do {
      let program = try environment.compile(json["expr"]?.string ?? "", checksTypes: json["unchecked"] == nil)
      let result = try program.evaluate(activation, budget: &budget)
      let isExpected = json["value"].map { Self.text(Self.value($0)) == Self.text(result) } ?? false
      return isExpected ? nil : "returned \(Self.text(result))"
    } catch {
      return json["error"] == nil ? "\(error)" : nil
    }
  }

  private static func value(_ json: JSONValue) -> CELValue {
    guard let (type, content) = json.object?.sorted().first else { return .null }
    let (text, items): (String, [JSONValue]) = (content.string ?? "", content.array ?? [])
    switch type {
    case "int": return .int(Int64(text)!)
    case "uint": return .uint(UInt64(text)!)
    case "double": return .double(Double(text)!)
    case "bytes": return .bytes(Base64.decode(text.utf8)!)
    case "type": return .type(text)
    case "list": return .list(items.map(value))
    case "map": return .map(CELMap(items.map { (value($0[0]!), value($0[1]!)) }))
    default: return CELValue(content)
    }
  }

  /// A text that shows the types and the bytes of strings, which `==` would not compare.
  private static func text(_ value: CELValue) -> String {
    switch value {
    case .string(let text):
      return text.unicodeScalars.map { $0.escaped(asASCII: true) }.joined().debugDescription
    case .bytes(let bytes): return "bytes \(bytes)"
    case .double(0): return "double 0"
    case .list(let list): return "list \((try? list.elements())?.map(text) ?? [])"
    case .map(let map):
      let entries: [CELMap.Entry] = (try? map.entries()) ?? []
      return "map \(entries.map { "\(text($0.key)): \(text($0.value))" }.sorted())"
    default: return "\(value.typeName) \(value)"
    }
  }
}

@Suite(
  "CEL's conformance cases",
  .enabled(if: Checkout.shouldTest(with: ConformanceCase.path), "no reference data"))
struct ConformanceTests {
  private let excluded = Set(Exclusion.all.flatMap(\.names))

  @Test func everyCaseWithinKubernetesEnvironmentPasses() throws {
    let cases = try ConformanceCase.all().filter { !excluded.contains($0.name) }

    let failures: [String] = cases.compactMap { test in
      test.failure(in: KubeEnvironment.base).map { "\(test.name): \($0)" }
    }

    #expect(cases.count > 1300 && failures.isEmpty, "\(failures)")
  }

  @Test func theOthersFailForTheirReasons() throws {
    let cases = try ConformanceCase.all()
    for exclusion in Exclusion.all {
      for name in exclusion.names {
        let outcome: String =
          cases.first { $0.name == name }?.failure(in: KubeEnvironment.base) ?? "no failure"
        #expect(outcome.contains(exclusion.outcome), "\(name): \(exclusion.reason)")
      }
    }
  }

  @Test func casesWithMixedLiteralsPassWithoutThatRule() throws {
    var environment = KubeEnvironment.base
    environment.requiresHomogeneousLiterals = false
    let names = Set(Exclusion.all[0].names)

    let failing = try ConformanceCase.all().filter {
      names.contains($0.name) && $0.failure(in: environment) != nil
    }

    #expect(failing.map(\.name) == [])
  }
}
