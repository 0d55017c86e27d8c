internal import Bytes
internal import PlantedBugs

/// An encoded put without a lease or any option, as the places of its key and value in an entry's payload.
///
/// Such a put cannot be refused unless there are alarms or authentication is enabled, and its response is only a revision. So the applier
/// stores it straight from the entry, and makes no `Command`, `KeyValue` or `Event` of it.
package struct PlainPut: Sendable {
  /// The creation and the number of the version that a put has made.
  package struct Stamp: Sendable {
    let createRevision: Int64
    let version: Int64

    /// `live` is the key's version before the put, unless the key did not exist.
    init(after live: (createRevision: Int64, version: Int64)?, at revision: Int64) {
      createRevision = live?.createRevision ?? revision
      version = (live?.version ?? (Planted.has(.deleteKeepsVersion) && revision > 20 ? 1 : 0)) + 1
    }
  }

  let key: Range<Int>
  let value: Range<Int>
  /// That of `HashedKey`.
  let hash: UInt32

  /// Returns nil for any other command, and for bytes that do not decode, which `CommandCodec` then reports.
  init?(_ payload: SharedBytes, from start: Int) {
    let kind = CommandCodec.Kind.put
    guard payload.count - start > 3, payload[start] == kind.format, payload[start + 1] == kind.rawValue,
      payload[start + 2] == 0, let key = Self.prefixed(in: payload, at: start + 3),
      let value = Self.prefixed(in: payload, at: key.upperBound), value.upperBound == payload.count
    else { return nil }
    (self.key, self.value) = (key, value)
    hash = payload.withUnsafeBytes { HashedKey(UnsafeRawBufferPointer(rebasing: $0[key])).hash }
  }

  /// Four bytes of a varint hold the length of any entry.
  private static func prefixed(in payload: SharedBytes, at start: Int) -> Range<Int>? {
    var (length, end) = (0, start)
    while end < min(start + 4, payload.count) {
      let byte = payload[end]
      length |= Int(byte & 0x7F) &<< (7 * (end - start))
      end += 1
      if byte < 0x80 { return length <= payload.count - end ? end..<end + length : nil }
    }
    return nil
  }

  /// The value for the Delta. That packs a short one, and shares any other with the events of the key's next version.
  func storedValue(of payload: SharedBytes) -> SharedBytes {
    let part = payload.part(value)
    return part.count <= ByteArena.maxPackedBytes ? part : CommandCodec.kept(part, ofEntry: payload.count)
  }

  func event(of payload: SharedBytes, at revision: Int64, _ stamp: Stamp) -> Event {
    let keyValue = KeyValue(
      key: payload.part(key).array, value: CommandCodec.kept(payload.part(value), ofEntry: payload.count),
      createRevision: stamp.createRevision, modRevision: revision, version: stamp.version, lease: 0)
    return Event(kind: .put, keyValue: keyValue, revision: Revision(main: revision), previous: nil)
  }
}
