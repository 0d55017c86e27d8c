internal import KubeObject

/// What each node has to do with: the pods that run on it, and what these need.
///
/// Objects are known by hashes of 64 bits, seeded anew in each process, so that a hundred thousand pods take
/// a few megabytes: nobody can make two that meet, and by chance they never do.
struct NodeGraph: Sendable {
  typealias Mark = Int

  enum Kind: UInt8 {
    case node, pod, secret, configMap, claim, volume, serviceAccount, resourceClaim, attachment, slice
  }

  static func mark(_ kind: Kind, _ name: String, in namespace: String = "") -> Mark {
    var hasher = Hasher()
    hasher.combine(kind.rawValue)
    hasher.combine(bytesOf: namespace)
    hasher.combine(bytesOf: name)
    return hasher.finalize()
  }

  /// Something on a node: a pod, the attachment of a volume, a slice of devices.
  private struct Holder: Equatable {
    let node: Mark
    /// Itself, and for a pod what it needs.
    let needs: [Mark]
  }

  /// A persistent volume that a claim holds.
  struct Volume: Equatable {
    let claim: Mark
    let secrets: [Mark]
  }

  private var holders: [Mark: Holder] = [:]
  /// By node: how many of its holders need a thing.
  private var needed: [Mark: [Mark: Int32]] = [:]
  private var volumes: [Mark: Volume] = [:]
  /// By secret: how many volumes of a claim need it.
  private var claimsOfSecrets: [Mark: [Mark: Int32]] = [:]

  /// - node: its name; nil or empty for what is on none.
  mutating func set(_ holder: Mark, on node: String?, needs: [Mark] = []) {
    var new: Holder?
    if let node, !node.isEmpty { new = Holder(node: Self.mark(.node, node), needs: [holder] + needs) }
    let old = holders[holder]
    guard new != old else { return }
    if let new {
      for need in new.needs { needed[new.node, default: [:]][need, default: 0] += 1 }
    }
    if let old {
      for need in old.needs { Self.decrease(&needed, old.node, need) }
    }
    holders[holder] = new
  }

  mutating func setVolume(_ mark: Mark, _ volume: Volume?) {
    let old = volumes[mark]
    guard old != volume else { return }
    for secret in volume?.secrets ?? [] {
      claimsOfSecrets[secret, default: [:]][volume?.claim ?? 0, default: 0] += 1
    }
    for secret in old?.secrets ?? [] { Self.decrease(&claimsOfSecrets, secret, old?.claim ?? 0) }
    volumes[mark] = volume
  }

  private static func decrease(_ counts: inout [Mark: [Mark: Int32]], _ outer: Mark, _ inner: Mark) {
    guard let count = counts[outer]?[inner] else { return }
    counts[outer]?[inner] = count > 1 ? count - 1 : nil
    if counts[outer]?.isEmpty == true { counts[outer] = nil }
  }

  /// Whether something on the node is that object, or needs it.
  func relates(_ node: String, to kind: Kind, _ namespace: String, _ name: String) -> Bool {
    guard let needs = needed[Self.mark(.node, node)] else { return false }
    let mark = Self.mark(kind, name, in: namespace)
    switch kind {
    case .volume: return volumes[mark].map { needs[$0.claim] != nil } ?? false
    case .secret:
      return needs[mark] != nil || (claimsOfSecrets[mark]?.keys.contains { needs[$0] != nil } ?? false)
    default: return needs[mark] != nil
    }
  }
}
