internal import Bytes

/// An encoded put without a lease or any option, as the places of its key and value in an entry's payload.
///
/// Such a put cannot be refused unless there are alarms or authentication is enabled, and its response is only a revision. So the applier
/// stores it straight from the entry, and makes no `Command`, `KeyValue` or `Event` of it.
package struct PlainPut: Sendable {
  let key: Range<Int>
  let value: Range<Int>
  /// That of `HashedKey`.
  let hash: UInt32

  /// Returns nil for any other command, and for bytes that do not decode, which `CommandCodec` then reports.
  init?(_ payload: SharedBytes, from start: Int) {
    let kind = CommandCodec.Kind.put
    guard payload.count - start > 3, payload[start] == kind.format, payload[start + 1] == kind.rawValue,
      payload[start + 2] == 0, let key = payload.prefixedRange(at: start + 3),
      let value = payload.prefixedRange(at: key.upperBound), value.upperBound == payload.count
    else { return nil }
    (self.key, self.value) = (key, value)
    hash = payload.hash(ofKey: key)
  }

  /// The value for the Delta. That packs a short one, and shares any other with the events of the key's next version.
  func storedValue(of payload: SharedBytes) -> SharedBytes {
    let part = payload.part(value)
    return part.count <= ByteArena.maxPackedBytes ? part : CommandCodec.kept(part, ofEntry: payload.count)
  }

  func event(of payload: SharedBytes, at revision: Int64, _ stamp: VersionStamp) -> Event {
    let keyValue = KeyValue(
      key: payload.part(key).array, value: CommandCodec.kept(payload.part(value), ofEntry: payload.count),
      createRevision: stamp.createRevision, modRevision: revision, version: stamp.version, lease: 0)
    return Event(kind: .put, keyValue: keyValue, revision: Revision(main: revision), previous: nil)
  }
}
