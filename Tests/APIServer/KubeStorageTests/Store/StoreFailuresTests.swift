import EtcdClient
import HTTP2
import Testing

@testable import KubeStorage

@Suite struct StoreFailuresTests {
  @Test func `a failed call says exactly what is known of its write`() {
    let cases: [(code: GRPCStatus.Code, text: String, isUndone: Bool, result: TransactionResult)] = [
      (.outOfRange, "has been compacted", false, .failed(.compacted(oldest: 0))),
      (.outOfRange, "is a future revision", false, .failed(.futureRevision)),
      (.outOfRange, "other", false, .failed(.refused("other"))),
      (.invalidArgument, "request is too large", false, .failed(.tooLarge)),
      (.invalidArgument, "", false, .failed(.refused("invalidArgument"))),
      (.invalidArgument, "database space exceeded", false, .failed(.refused("database space exceeded"))),
      (.resourceExhausted, "database space exceeded", false, .noSpace(.refused("database space exceeded"))),
      (.resourceExhausted, "larger than max (5 vs. 4)", false, .failed(.tooLarge)),
      (.resourceExhausted, "too many requests", true, .failed(.notWritten("too many requests"))),
      (.cancelled, "", true, .failed(.cancelled)),
      (.cancelled, "", false, .lost(cause: "cancelled")),
      (.unavailable, "", true, .failed(.notWritten("unavailable"))),
      (.unavailable, "", false, .lost(cause: "unavailable")),
      (.deadlineExceeded, "", true, .failed(.notWritten("deadlineExceeded"))),
      (.deadlineExceeded, "", false, .failed(.unavailable("deadlineExceeded"))),
    ]
    for (code, text, isUndone, expected) in cases {
      let result = TransactionResult(CallFailure(GRPCStatus(code, text), isSurelyUndone: isUndone))
      #expect("\(result)" == "\(expected)")
    }
    #expect(
      StoreFailure(CallFailure(GRPCStatus(.cancelled), isSurelyUndone: false)) == .unavailable("cancelled"))
  }

  @Test func `only the marker of an undecryptable value has a reason`() {
    let values = [UndecryptableValue.marker("no key"), bytes("k8s:enc:aesgcm:v1")]

    #expect(values.map(UndecryptableValue.reason) == ["no key", nil])
  }
}
