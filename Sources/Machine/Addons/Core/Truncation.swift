internal import Bytes
internal import KubeClient
internal import KubeObject

/// Recognizes a file that stops before its earlier content did.
///
/// YAML that is cut at a line's end is usually valid. Bytes cannot be compared, because a file is mostly cut while a
/// new version is copied. So this compares the order of objects and fields.
enum Truncation {
  /// What has followed the place where `new` ends, or nil. Objects in `present` have only moved.
  ///
  /// A renamed last object counts as lost: a version that adds an object before it, and is cut there, has the same bytes.
  /// The exception is a Service that takes over another's allocation, because no version can have both.
  static func loss(from old: [Manifest.Entry], to new: Manifest, present: Set<ObjectReference>) -> String? {
    guard let last = new.entries.last, let end = new.openEnd else { return nil }
    let old = old.map { entry in
      guard !present.contains(entry.reference),
        ServiceAllocations(of: [entry.object]).areWanted(by: last.object)
      else { return entry }
      var renamed = entry
      for field in ["name", "namespace"] {
        renamed.object["metadata"]?[field] = last.object.at("metadata", field)
      }
      return renamed
    }
    let places = Dictionary(zip(old.map { key($0.reference) }, old.indices)) { _, later in later }
    let reached = new.references.compactMap { places[key($0)] }.last ?? -1
    // Within a line a cut is likely, so any missing object may have moved behind it.
    let following = old.dropFirst(end.isWithinLine ? 0 : reached + 1)
    let kept = Set(present.map(key))
    if let lost = following.first(where: { !kept.contains(key($0.reference)) }) {
      return lost.reference.description
    }
    guard let place = places[key(last.reference)] else { return nil }
    return stops(last.object, within: old[place].object) ? "the rest of \(last.reference)" : nil
  }

  /// Another version of the API, or a namespace that was implied, makes no other object.
  private static func key(_ reference: ObjectReference) -> [String] {
    reference.identity(in: Discovery([]))
  }

  private static func stops(_ new: JSONValue, within old: JSONValue) -> Bool {
    switch (new, old) {
    case (.object(let new), .object(let old)):
      guard let key = new.keys.last, let value = new[key] else { return false }
      guard let earlier = old[key] else { return value.isNull }
      return old.keys.drop { $0 != key }.contains { new[$0] == nil } || stops(value, within: earlier)
    case (.array(let new), .array(let old)):
      guard let value = new.last, let earlier = old.last, value != earlier else { return false }
      return new.count < old.count || new.count == old.count && stops(value, within: earlier)
    case (.string(let new), .string(let old)):
      // A Secret's `stringData` has become Base64.
      return stops(Array(new.utf8), withinBlock: Array(old.utf8))
        || stops(Base64.decode(new.utf8) ?? [0], withinBlock: Base64.decode(old.utf8) ?? [])
    default: return new.isNull && !old.isNull
    }
  }

  private static func stops(_ new: [UInt8], withinBlock old: [UInt8]) -> Bool {
    new.count < old.count && old.contains(0x0A) && old.starts(with: new.dropLast(new.last == 0x0A ? 1 : 0))
  }
}
