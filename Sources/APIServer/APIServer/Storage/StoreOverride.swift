internal import Catalog
package import EtcdClient
internal import KubeSchema

/// Another store than the main one, and the built-in resources that it holds.
///
/// Invariant: no two overrides of a server share a member or a resource, and none shares a member with the main store.
package struct StoreOverride: Sendable, Equatable {
  package struct Problem: Error, CustomStringConvertible {
    package let description: String
  }

  /// The allocator of Service IPs reads these from the main store itself.
  private static let immovable: Set = ["services", "ipaddresses", "servicecidrs"]
  private static let eventsPrefix = "/registry/events"

  package let endpoints: [Endpoint]
  /// The storage prefixes of the resources, below `/registry`. Events have one prefix for both of their groups.
  private(set) var prefixes: [String]

  /// A cluster works without Events, so their store's outage must not take API servers out of service.
  var affectsReadiness: Bool { prefixes != [Self.eventsPrefix] }

  /// Parses kube-apiserver's `GROUP/RESOURCE#URL;URL`. Entries with the same members become one override, and
  /// those with the members of the main store none.
  package static func list(parsing entries: [String], main: [Endpoint]) throws(Problem) -> [StoreOverride] {
    var stores = [StoreOverride(endpoints: main, prefixes: [])]
    for entry in entries {
      let (prefix, endpoints) = try parse(entry)
      let known = stores.firstIndex { !Set($0.endpoints).isDisjoint(with: endpoints) }
      if let known, Set(stores[known].endpoints) != Set(endpoints) {
        throw Problem(
          description: "'\(entry)' names some members of the store at \(stores[known].endpoints[0]) "
            + "and not others; give a store the same list everywhere")
      }
      if known == nil { stores.append(StoreOverride(endpoints: endpoints, prefixes: [])) }
      let index = known ?? stores.count - 1
      switch stores.firstIndex(where: { $0.prefixes.contains(prefix) }) {
      case nil: stores[index].prefixes.append(prefix)
      case index: break
      default: throw Problem(description: "'\(entry)' names a second store for the same objects")
      }
    }
    return Array(stores.dropFirst())
  }

  private static func parse(_ entry: String) throws(Problem) -> (prefix: String, endpoints: [Endpoint]) {
    let halves = entry.split(separator: "#", omittingEmptySubsequences: false)
    let name = halves[0].split(separator: "/", omittingEmptySubsequences: false)
    guard halves.count == 2, name.count == 2 else {
      throw Problem(
        description: "expected GROUP/RESOURCE#URL;URL, such as /events#https://10.0.0.21:2379, not '\(entry)'"
      )
    }
    let stored = ServedCatalog.usual(Schema.shared.resources).filter {
      $0.resource == name[1] && !$0.storagePrefix.isEmpty
    }
    guard let info = stored.first(where: { $0.group == name[0] }) else {
      let hint = stored.first.map { "; did you mean '\($0.group)/\($0.resource)'?" } ?? ""
      throw Problem(description: "'\(halves[0])' is not a built-in resource that is stored\(hint)")
    }
    guard !immovable.contains(info.resource) else {
      throw Problem(
        description: "'\(halves[0])' must stay in the main store, where Service IPs are allocated")
    }
    do {
      return (
        info.storagePrefix, try Endpoint.list(parsing: halves[1].split(separator: ";").joined(separator: ","))
      )
    } catch {
      throw Problem(description: "\(halves[0]): \(error)")
    }
  }
}
