import CommandSupport
import Testing

@Suite struct DurationArgumentTests {
  @Test(arguments: [
    ("300", 300), ("0", 0), ("0.5", 0.5), ("5m0s", 300), ("1h", 3600), ("250ms", 0.25), ("0s", 0),
  ])
  func `seconds and Go's form are accepted`(text: String, seconds: Double) {
    #expect(DurationArgument(argument: text)?.seconds == seconds)
  }

  @Test(arguments: ["", "-1", "-1s", "nan", "inf", "1e300", "5 parsecs"])
  func `other values are rejected`(text: String) {
    #expect(DurationArgument(argument: text) == nil)
  }
}
