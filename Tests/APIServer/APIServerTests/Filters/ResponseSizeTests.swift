import HTTP
import KubeObject
import Testing

@testable import APIServer

@Suite struct ResponseSizeTests {
  @Test(arguments: [("0", 0), ("00", 0), ("-0", 0), ("", 1), ("7", 1)])
  func `a limit lowers the cost only where it applies`(version: String, limit: Int) {
    let query = QueryItems("limit=1&resourceVersion=\(version)")

    #expect(FlowFilter.objectLimit(query, isList: true, name: "", spansNamespaces: false) == limit)
  }

  @Test func `a name in all namespaces costs as much as a list`() {
    #expect(FlowFilter.objectLimit(QueryItems(""), isList: true, name: "x", spansNamespaces: true) == 0)
    #expect(FlowFilter.objectLimit(QueryItems(""), isList: true, name: "x", spansNamespaces: false) == nil)
  }

  @Test func `a failure keeps the two ends of a long text`() {
    let text = "spec.a: " + String(repeating: "é", count: 100_000) + ": too long"
    var details = APIStatus.Details()
    details.name = text
    details.causes = Array(repeating: .init(reason: "", message: text, field: text), count: 3)

    let status = APIStatus(code: 422, reason: "Invalid", message: text, details: details).truncated

    let short = status.message
    #expect(short.hasPrefix("spec.a: ") && short.hasSuffix(": too long") && short.utf8.count < 20_000)
    #expect(status.details?.name == short)
    #expect(status.details?.causes.map { [$0.message, $0.field] } == [[short, short]])
  }
}
