internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// Decides which objects of all add-ons are applied and pruned, and in which order.
struct ApplicationPlan: Sendable {
  /// One for all add-ons, so that an object which moves to another file loses the fields that it no longer has.
  static let fieldManager = "tern-addons"
  private static let pruneAnnotation = "tern.dev/prune"
  private static let optionalAnnotation = "tern.dev/optional"
  /// Deleting these deletes data that no manifest can bring back.
  private static let keptKinds = ["Namespace", "PersistentVolume", "PersistentVolumeClaim", "Node"]

  private(set) var applies: [(addon: String, entry: Manifest.Entry, path: String)] = []
  /// A retired object that is not among them is only forgotten. The path is nil while the kind's server is down.
  private(set) var prunes: [(addon: String, reference: ObjectReference, path: String?)] = []
  /// The namespaces that folders name, and no file defines. They are created if they are missing, and never changed.
  private(set) var namespaces: [(addon: String, name: String)] = []
  private(set) var problems: [String: [AddonProblem]] = [:]

  init(_ records: [AddonRecord], discovery: Discovery) {
    var wanted: [[String]: (addon: String, entry: Manifest.Entry)] = [:]
    for record in records.sorted(by: { $0.name < $1.name }) {
      for entry in record.entries {
        let reference = entry.reference
        func refuse(_ message: String) {
          problems[record.name, default: []].append(
            AddonProblem(line: entry.line, message: "\(reference): \(message)"))
        }
        if let first = wanted[reference.identity(in: discovery)] {
          if first.entry.object != entry.object {
            refuse("\(first.addon):\(first.entry.line) has it too, and counts")
          }
          continue
        }
        wanted[reference.identity(in: discovery)] = (record.name, entry)
        if discovery.resource(of: reference.type)?.kind == reference.type,
          let path = reference.path(in: discovery)
        {
          applies.append((record.name, entry, path))
        } else if entry.object.annotations[Self.optionalAnnotation] != "true" {
          refuse("the cluster has no such kind in \(reference.apiVersion); is its CRD missing?")
        }
      }
    }
    for record in records {
      if let name = try? NamespaceFolder.namespace(of: record.name),
        wanted[["", "Namespace", "", name]] == nil,
        record.references.contains(where: { $0.namespace == name })
      {
        namespaces.append((record.name, name))
      }
      for reference in record.retired where wanted[reference.identity(in: discovery)] == nil {
        let path = reference.path(in: discovery)
        if path != nil || discovery.stale.contains(reference.apiVersion) {
          prunes.append((record.name, reference, path))
        }
      }
    }
    applies.sort { $0.entry.reference.rank < $1.entry.reference.rank }
    prunes.sort { $0.reference.rank > $1.reference.rank }
  }

  /// An object that somebody else has created in the place of a retired one stays.
  static func mayPrune(_ live: JSONValue) -> Bool {
    // An object with nothing but a name has no managers, and nothing to lose.
    let managers = live.array(at: "metadata", "managedFields").map { $0.string(at: "manager") }
    guard managers.isEmpty || managers.contains(fieldManager) else { return false }
    return live.annotations[pruneAnnotation].map { $0 == "true" }
      ?? !(live.apiVersion == "v1" && keptKinds.contains(live.kind))
  }

  /// The API's messages can quote values.
  static func explanation(of status: APIStatus, for reference: ObjectReference) -> String {
    guard reference.kind == "Secret", status.code != 404 else {
      return "\(reference): \(status.message.prefix(500))"
    }
    return "\(reference): refused with status \(status.code); `kubectl apply --dry-run=server` shows why"
  }
}
