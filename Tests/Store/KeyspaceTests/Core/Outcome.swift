import Keyspace
import TestSupport

/// What `body` returns or throws, as a value that can be compared.
func outcome<Value>(of body: () throws -> Value) -> Result<Value, KeyspaceError> {
  Result(catching: body).mapError { $0 as? KeyspaceError ?? .unreadable("\($0)") }
}

extension Recording {
  init(_ name: String) { self.init(name, of: "Store/KeyspaceTests") }
}

extension SeededGenerator {
  mutating func oneOf<Value>(_ values: Value...) -> Value { values[Int(next() % UInt64(values.count))] }
}

extension Command {
  static func put(_ key: String, _ value: String) -> Command {
    .put(PutRequest(key: bytes(key), value: bytes(value)))
  }

  static func txn(of operations: [TxnRequest.Operation]) -> Command {
    .txn(TxnRequest(compares: [], success: operations, failure: []))
  }
}
