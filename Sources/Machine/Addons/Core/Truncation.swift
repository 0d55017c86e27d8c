internal import Bytes
internal import KubeObject

/// Recognizes a file that stops before its earlier content did.
///
/// YAML that is cut at a line's end is usually valid. Bytes cannot be compared, because a file is mostly cut while a
/// new version is copied. So this compares the order of objects and fields.
enum Truncation {
  /// What has followed the place where `new` ends, or nil. Objects in `present` have only moved.
  static func loss(from old: [Manifest.Entry], to new: [Manifest.Entry], present: Set<ObjectReference>)
    -> String?
  {
    guard let last = new.last else { return nil }
    let places = Dictionary(zip(old.map(\.reference), old.indices)) { _, later in later }
    let place = places[last.reference]
    let isRenamed = place == nil && new.count >= old.count && last.reference.kind == old.last?.reference.kind
    if isRenamed, let earlier = old.last {
      // An object that is cut off before its namespace looks renamed too.
      let isCut = !present.contains(earlier.reference) && stops(last.object, within: earlier.object)
      return isCut ? "the rest of \(earlier.reference)" : nil
    }
    let reached = new.compactMap { places[$0.reference] }.last ?? -1
    if let lost = old.dropFirst(reached + 1).first(where: { !present.contains($0.reference) }) {
      return lost.reference.description
    }
    guard let place, stops(last.object, within: old[place].object) else { return nil }
    return "the rest of \(last.reference)"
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
