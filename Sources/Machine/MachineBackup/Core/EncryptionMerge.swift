internal import KubeObject

/// Lets a cluster that goes back read the past's objects, while it goes on writing with the present's key.
///
/// The first provider of a resource writes and all of them read, so the past's providers go last. After a rotation from
/// `key1` to `key2`, the Secrets get `[key2, identity, key1]`. Two keys may have one name, because each is tried.
///
/// A KMS provider is never added, because its plugin may be gone. Its objects then count as unreadable.
enum EncryptionMerge {
  private static let identity: JSONValue = ["identity": [:]]

  /// Both are EncryptionConfigurations. Only the entries that apply to `resources` change.
  static func adding(_ past: JSONValue, to present: JSONValue, for resources: [String]) -> JSONValue {
    var entries = present.array(at: "resources")
    for resource in resources {
      let known = providers(of: resource, in: entries)
      let missing = providers(of: resource, in: past.array(at: "resources")).filter {
        !known.contains($0) && $0["kms"]?.object == nil
      }
      guard !missing.isEmpty else { continue }
      if let index = indices(of: resource, in: entries).last {
        entries[index]["providers"] = .array(entries[index].array(at: "providers") + missing)
      } else {
        entries.append(["resources": .strings([resource]), "providers": .array(known + missing)])
      }
    }
    var merged = present
    merged["resources"] = .array(entries)
    return merged
  }

  private static func providers(of resource: String, in entries: [JSONValue]) -> [JSONValue] {
    let found = indices(of: resource, in: entries).flatMap { entries[$0].array(at: "providers") }
    return found.isEmpty ? [identity] : found
  }

  /// The entries that name the resource, or else its group, or else everything.
  private static func indices(of resource: String, in entries: [JSONValue]) -> [Int] {
    let group = resource.drop { $0 != "." }.dropFirst()
    let matches = [resource, "*.\(group)", "*.*"].map { name in
      entries.indices.filter { entries[$0].strings(at: "resources").contains(name) }
    }
    return matches.first { !$0.isEmpty } ?? []
  }
}
