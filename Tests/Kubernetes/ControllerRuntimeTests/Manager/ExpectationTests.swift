import ControllerRuntime
import KubeObject
import Testing

@Suite struct ExpectationTests {
  @Test(arguments: [
    (#"failed calling webhook "a.io": context deadline exceeded"#, false),
    (#"admission webhook "a.io" returned a patch that cannot be applied"#, false),
    ("the store did not respond: cannot connect to webhook-host:2379", true),
    ("conversion webhook for a.io/v1, Kind=A failed: EOF", true),
  ])
  func `only a failure of admission proves that nothing was stored`(message: String, isUncertain: Bool) {
    #expect(APIStatus.internalError(message).mayHaveTakenEffect == isUncertain)
  }
}
