internal import Catalog
internal import KubeDiscovery
internal import KubeObject

/// Decides which APIServices to write for the group versions that the API server serves itself. They only
/// inform clients: neither routing nor discovery needs them.
enum LocalAPIServices {
  /// The values of `label`. An APIService without it belongs to a user, and is left alone.
  enum Management: String, Sendable {
    /// Built-in groups are reconciled once, so that servers of different releases do not undo each other's work.
    case onStart = "onstart"
    case continuous = "true"
  }

  struct Wanted: Sendable, Equatable {
    let group: String
    let version: String
    let management: Management

    var name: String { version + "." + group }
    var priority: APIPriority { .standard(group: group, version: version) }

    var spec: JSONValue {
      var spec: JSONValue = [
        "version": .string(version), "groupPriorityMinimum": .integer(Int64(priority.group)),
        "versionPriority": .integer(Int64(priority.version)),
      ]
      if !group.isEmpty { spec["group"] = .string(group) }
      return spec
    }

    var object: JSONValue {
      var object: JSONValue = [
        "apiVersion": .string(APIService.group + "/v1"), "kind": "APIService", "spec": spec,
      ]
      object.set("metadata", "name", to: .string(name))
      object.set("metadata", "labels", label, to: .string(management.rawValue))
      return object
    }
  }

  enum Action: Sendable {
    case create(Wanted)
    case resetSpec(Wanted)
    case delete(APIService)
    case markAvailable(APIService)
  }

  static let label = "kube-aggregator.kubernetes.io/automanaged"

  /// The built-in resource metrics get none, so that an add-on can create its own.
  /// - Parameter names: Of the APIServices to look at, or nil for all.
  static func wanted(for catalog: ServedCatalog, among names: Set<String>?) -> [Wanted] {
    let named = names?.sorted().compactMap { name in
      let version = name.prefix { $0 != "." }
      return catalog.version(String(name[version.endIndex...].dropFirst()), String(version))
    }
    let versions = named ?? catalog.groups.flatMap(\.versions)
    return versions.filter { $0.group != APIService.group }.compactMap { version in
      let isCustom = version.resources.allSatisfy { $0.custom != nil }
      guard isCustom || APIPriority.isBuiltIn(group: version.group) else { return nil }
      return Wanted(
        group: version.group, version: version.version, management: isCustom ? .continuous : .onStart)
    }
  }

  static func plan(wanted: [Wanted], existing: [String: APIService], isFirst: Bool) -> [Action] {
    func isDue(_ management: Management?) -> Bool {
      management == .continuous || (isFirst && management == .onStart)
    }
    var actions: [Action] = []
    for service in wanted where isDue(service.management) {
      guard let present = existing[service.name] else {
        actions.append(.create(service))
        continue
      }
      if isDue(present.management), present.target != nil || present.priority != service.priority {
        actions.append(.resetSpec(service))
      }
    }
    let names = Set(wanted.map(\.name))
    for (name, present) in existing.sorted(by: { $0.key < $1.key }) {
      if isDue(present.management), !names.contains(name) {
        actions.append(.delete(present))
      } else if present.target == nil, present.availability != .local {
        actions.append(.markAvailable(present))
      }
    }
    return actions
  }
}
