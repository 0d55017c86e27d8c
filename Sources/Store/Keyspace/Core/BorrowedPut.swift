internal import Bytes

/// A put whose key and value lie in memory that it does not own, such as a client's frame. It is valid only as long as
/// those pointers are.
package struct BorrowedPut {
  package var key: UnsafeRawBufferPointer
  package var value: UnsafeRawBufferPointer
  package var lease: LeaseID
  package var wantsPrevious: Bool
  package var ignoresValue: Bool
  package var ignoresLease: Bool

  package init(
    key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer, lease: LeaseID, wantsPrevious: Bool,
    ignoresValue: Bool, ignoresLease: Bool
  ) {
    (self.key, self.value, self.lease) = (key, value, lease)
    (self.wantsPrevious, self.ignoresValue, self.ignoresLease) = (wantsPrevious, ignoresValue, ignoresLease)
  }
}

extension PutRequest {
  func withBorrowed<R>(_ body: (BorrowedPut) -> R) -> R {
    key.withUnsafeBytes { key in
      value.withUnsafeBytes { value in
        body(
          BorrowedPut(
            key: key, value: value, lease: lease, wantsPrevious: wantsPrevious, ignoresValue: ignoresValue,
            ignoresLease: ignoresLease))
      }
    }
  }
}
