/// A key where it lies, with its hash, which is the same for all generations.
///
/// The hash is the standard library's, seeded anew in each process, so that nobody can choose keys that collide.
/// Nothing that is seen outside depends on it.
///
/// It is valid only as long as the pointer that it was made of.
struct HashedKey {
  let bytes: UnsafeRawBufferPointer
  let hash: UInt32

  init(_ bytes: UnsafeRawBufferPointer) {
    var hasher = Hasher()
    hasher.combine(bytes: bytes)
    self.init(bytes, hash: UInt32(truncatingIfNeeded: hasher.finalize()))
  }

  init(_ bytes: UnsafeRawBufferPointer, hash: UInt32) {
    (self.bytes, self.hash) = (bytes, hash)
  }
}
