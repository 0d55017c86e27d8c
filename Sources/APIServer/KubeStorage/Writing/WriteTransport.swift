/// One attempt at a write, as one transaction of the store.
package struct WriteTransaction: Sendable {
  package var write: StoreWrite
  /// Is put into the receipt key together with the write, so that the store's history tells whose change it was.
  package var id: WriteID?
  /// Only a creation compares the epoch.
  package var epoch: WriteCondition?
  /// The caller's own condition.
  package var condition: WriteCondition?
}

/// Tells one write from all others of all API servers, whatever their bytes.
package struct WriteID: Hashable, Sendable {
  /// Random for each process.
  var writer: UInt64
  var sequence: UInt64

  /// The value of the receipt key. It is text, so that a dump of the store stays readable.
  var bytes: [UInt8] {
    // `init(unsafeUninitializedCapacity:)` looks up type metadata on each call.
    var bytes = [UInt8](repeating: 0, count: 32)
    bytes.withUnsafeMutableBufferPointer { digits in
      for index in 0..<32 {
        let digit = UInt8(((index < 16 ? writer : sequence) >> UInt64(60 - index % 16 * 4)) & 15)
        digits[index] = digit < 10 ? UInt8(ascii: "0") + digit : UInt8(ascii: "a") + digit - 10
      }
    }
    return bytes
  }
}

/// What is known of a transaction after it was sent.
package enum TransactionResult: Sendable {
  case applied(revision: Int64)
  /// A comparison has failed. `epoch` is the epoch key's mod revision if the transaction compared it.
  case rejected(current: StoredObject?, epoch: Int64)
  /// No response came, so it may have been applied, or may be at any later time.
  case lost(cause: String)
  /// The store has reached its quota, and refuses every transaction that has a put.
  case noSpace(StoreFailure)
  case failed(StoreFailure)
}

/// How a transport treats a transaction whose member is slow or fails.
package enum TransactionDelivery: Sendable {
  /// It is sent once, and counts as lost as soon as its member is avoided.
  case impatient
  /// It is sent once, and counts as lost only when its connection ends.
  case patient
  /// It may be sent to any number of members. The first response counts.
  case repeatable
}

/// The I/O of a `StoreWriter`: etcd's API, or a simulator's model of it.
package protocol WriteTransport: Sendable {
  /// Sends nothing once the task is cancelled.
  func send(_ transaction: WriteTransaction, _ delivery: TransactionDelivery) async -> TransactionResult

  /// Begins a new epoch, and returns the revision between `since` and then at which the receipt key got `id`.
  func findReceipt(_ id: WriteID, since: Int64) async throws(StoreFailure) -> Int64?
}
