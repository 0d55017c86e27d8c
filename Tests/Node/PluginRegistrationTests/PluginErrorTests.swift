import HTTP2
import PluginRegistration
import Testing

struct PluginErrorTests {
  private struct Refusal: Error, CustomStringConvertible {
    var description: String
  }

  @Test func aStatusShowsOnlyItsCodeAndMessage() {
    let status = GRPCStatus(.unavailable, "Connection refused", isUnprocessed: true)
    #expect(Plugin.describe(status) == "rpc error: code = Unavailable desc = Connection refused")
  }

  @Test func aLongMessageIsTruncated() {
    let kept = String(repeating: "x", count: 1024)
    let status = GRPCStatus(.unknown, kept + "y")
    #expect(Plugin.describe(status) == "rpc error: code = Unknown desc = \(kept)")
  }

  @Test func otherErrorsKeepTheirDescription() {
    #expect(Plugin.describe(Refusal(description: "invalid name")) == "invalid name")
  }
}
