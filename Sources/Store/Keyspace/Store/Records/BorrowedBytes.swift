internal import Bytes
internal import LMDB

// `withUnsafeBytes` of an array rethrows `any Error`. These keep the type of the error.

@inline(__always)
func withBytes<R, Failure>(
  _ bytes: [UInt8], _ body: (UnsafeRawBufferPointer) throws(Failure) -> R
) throws(Failure) -> R {
  try bytes.span.withUnsafeBytes(body)
}

@inline(__always) @_disfavoredOverload
func withBytes<R, Failure>(
  _ bytes: SharedBytes, _ body: (UnsafeRawBufferPointer) throws(Failure) -> R
) throws(Failure) -> R {
  try bytes.withUnsafeBytes { pointer in Result { () throws(Failure) in try body(pointer) } }.get()
}

func withBytes<R>(
  _ left: [UInt8], _ right: [UInt8],
  _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) throws(LMDBError) -> R
) throws(LMDBError) -> R {
  try withBytes(left) { (left) throws(LMDBError) in
    try withBytes(right) { (right) throws(LMDBError) in try body(left, right) }
  }
}
