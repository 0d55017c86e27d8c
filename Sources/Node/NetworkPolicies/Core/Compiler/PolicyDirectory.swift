internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// The cluster's policies. Only those of namespaces with a pod on this node are ever parsed.
///
/// Invariant: no namespace's table is empty.
struct PolicyDirectory: Sendable {
  /// A namespace with more is not compiled, because each of its pods is matched against all its policies.
  static let maxTerms = 50_000

  private struct Entry: Sendable {
    let object: NetworkPolicy
    var parsed: Policy?
  }

  private var namespaces: [String: [String: Entry]] = [:]

  var isEmpty: Bool { namespaces.isEmpty }

  /// Returns the namespaces whose policies may have changed.
  mutating func apply(_ update: WatchUpdate) -> [String] {
    switch update {
    case .replace(let objects, _):
      let old = exchange(&namespaces, with: [:])
      return old.keys + objects.flatMap { apply(.put($0)) }
    case .put(let object):
      let key = NetworkPolicy(object).key
      namespaces[key.namespace, default: [:]][key.name] = Entry(object: NetworkPolicy(object))
      return [key.namespace]
    case .remove(let object):
      let key = NetworkPolicy(object).key
      namespaces[key.namespace]?[key.name] = nil
      if namespaces[key.namespace]?.isEmpty == true { namespaces[key.namespace] = nil }
      return [key.namespace]
    case .bookmark, .synchronized, .disconnected, .connected:
      return []
    }
  }

  /// In the order of their names. If `isComplete` is false, the last one has exceeded `maxTerms`.
  mutating func policies(in namespace: String) -> (policies: [Policy], isComplete: Bool) {
    var (policies, terms) = ([Policy](), 0)
    for name in namespaces[namespace]?.keys.sorted() ?? [] {
      guard let entry = namespaces[namespace]?[name] else { continue }
      let policy = entry.parsed ?? Policy(entry.object)
      if entry.parsed == nil { namespaces[namespace]?[name]?.parsed = policy }
      policies.append(policy)
      terms += policy.termCount
      guard terms <= Self.maxTerms else { return (policies, false) }
    }
    return (policies, true)
  }
}
