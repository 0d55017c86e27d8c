internal import Bytes
internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Names for new pods. They look like those that the API server generates, but follow from the owner's
/// version.
///
/// That makes a creation idempotent. If a request arrives late, or comes from a former leader, its pod
/// usually has a name that the current leader uses too, and the API server refuses the second one.
/// If the owner has changed in between, the pod is one too many and the next pass deletes it.
struct PodNames {
  private let prefix: String
  private let namespace: String
  private let seed: String
  private var issued: Set<String> = []
  /// For each slot, the number of names that were tried.
  private var attempts: [String: Int] = [:]

  init(for owner: some ResourceView) {
    // As upstream, this leaves five of a label's 63 bytes for the suffix.
    prefix = String(decoding: (owner.name + "-").utf8.prefix(58), as: UTF8.self)
    namespace = owner.namespace
    seed = "\(owner.uid)/\(owner.resourceVersion)"
  }

  /// The first name in the sequence of `slot` that no cached pod has and that was not returned before.
  mutating func next(slot: String = "", in cache: Cache) -> String {
    while true {
      let attempt = attempts[slot, default: 0]
      attempts[slot] = attempt + 1
      let name = prefix + Self.suffix("\(seed)/\(slot)/\(attempt)")
      let isTaken = cache.get(Pod.self, ObjectKey(namespace: namespace, name: name)) != nil
      if !isTaken, issued.insert(name).inserted { return name }
    }
  }

  private static func suffix(_ text: String) -> String {
    var hash = FNV1a.hash64(text.utf8)
    // FNV mixes its last byte poorly, and only the last bytes differ here.
    hash = (hash ^ (hash >> 32)) &* 0x9E37_79B9_7F4A_7C15
    hash >>= 16
    var letters: [UInt8] = []
    for _ in 0..<5 {
      let (rest, digit) = hash.quotientAndRemainder(dividingBy: UInt64(NameHash.alphabet.count))
      letters.append(NameHash.alphabet[Int(digit)])
      hash = rest
    }
    return String(decoding: letters, as: UTF8.self)
  }
}
