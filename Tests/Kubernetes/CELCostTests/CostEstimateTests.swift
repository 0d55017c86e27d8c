import CEL
import CELCost
import KubeCEL
import Testing

@Suite("The static cost estimate")
struct CostEstimateTests {
  private static let name = DeclaredType(.string, maxElements: 40)
  private static let item = DeclaredType.object(
    "Item", [ObjectType.Field("name", name), ObjectType.Field("tags", .list(name, maxElements: 5))])
  private static let root = DeclaredType.object(
    "Root",
    [
      ObjectType.Field("count", .int), ObjectType.Field("name", name),
      ObjectType.Field("text", DeclaredType(.string, maxElements: 1000)),
      ObjectType.Field("either", DeclaredType(.dyn, maxElements: 3_145_726)),
      ObjectType.Field("names", .list(name, maxElements: 16)),
      ObjectType.Field("labels", .map(.string, name, maxElements: 8)),
      ObjectType.Field("items", .list(item, maxElements: 7)),
    ])

  @Test func `estimates are those of kube-apiserver`() throws {
    let environment = KubeEnvironment.base.extended(variables: [Environment.Variable("self", Self.root.type)])
    let lines = costCases.split(separator: "\n")
    for index in stride(from: 0, to: lines.count, by: 2) {
      let actual = CostEstimate.maximum(of: try environment.check(String(lines[index])), root: Self.root)
      if "  \(actual)" != lines[index + 1] { Testing.Issue.record("\(lines[index]) gives \(actual)") }
    }
  }
}
