package import KubeObject

/// An immutable JSON value in one block of memory, about a tenth of the size of its tree. Views read it in place.
///
/// Each value is a varint, `length << 3 | kind`, and a payload of that length, so a reader skips it without
/// looking inside. An object's payload is pairs of a two-byte number from `FieldNames` and a value.
///
/// Invariant: only `PackedWriter` makes the bytes, and they never leave the process. Readers check no bounds.
package final class PackedObject: @unchecked Sendable {
  let start: UnsafePointer<UInt8>
  package let byteCount: Int

  package init(_ json: JSONValue) {
    var writer = PackedWriter()
    writer.write(json)
    (start, byteCount) = writer.finish()
  }

  init(_ writer: consuming PackedWriter) { (start, byteCount) = writer.finish() }

  deinit { start.deallocate() }

  package var json: JSONValue { withExtendedLifetime(self) { PackedValue(at: start).json } }
}
