internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// A pod template in the form that a ControllerRevision stores: a strategic merge patch that restores it,
/// which `kubectl rollout undo` applies.
///
/// Upstream finds a revision by comparing these bytes, and restarts the pods if it finds none. So the form
/// must stay exactly as Go writes it: the template as the API server returns it, with all keys sorted.
struct RevisionData {
  let json: JSONValue

  init(_ template: PodTemplateSpec) {
    var body = template.json
    body["$patch"] = "replace"
    json = Self.sorted(["spec": ["template": body]])
  }

  var bytes: [UInt8] { json.encoded() }

  /// Whether the revision holds this template. Kubernetes 1.33 and older wrote `creationTimestamp: null`, so
  /// nulls don't count.
  func isStored(in revision: ControllerRevision) -> Bool {
    let stored = revision.data
    return stored == json || Self.withoutNulls(stored) == Self.withoutNulls(json)
  }

  /// The template that a revision holds, or nil if it holds something else.
  static func template(of revision: ControllerRevision) -> PodTemplateSpec? {
    guard var body = revision.data.at("spec", "template"), body.object != nil else { return nil }
    body["$patch"] = nil
    return PodTemplateSpec(body)
  }

  private static func sorted(_ value: JSONValue) -> JSONValue {
    if let items = value.array { return .array(items.map(sorted)) }
    guard let fields = value.object else { return value }
    var result = JSONObject(minimumCapacity: fields.count)
    for (name, field) in fields.sorted() { result.append(name, sorted(field)) }
    return .object(result)
  }

  private static func withoutNulls(_ value: JSONValue) -> JSONValue {
    if let items = value.array { return .array(items.map(withoutNulls)) }
    guard let fields = value.object else { return value }
    var result = JSONObject(minimumCapacity: fields.count)
    for (name, field) in fields where !field.isNull { result.append(name, withoutNulls(field)) }
    return .object(result)
  }
}

/// The ControllerRevisions of a StatefulSet or a DaemonSet, and the one among them that holds its template.
struct RevisionHistory {
  /// The label that tells a pod's revision: its name in a StatefulSet, its hash in a DaemonSet.
  static let podLabel = "controller-revision-hash"

  /// The revision of the owner's template. It exists once `write` has succeeded.
  let latest: ControllerRevision
  /// All others, from the oldest to the newest.
  let others: [ControllerRevision]
  /// Those of `others` that hold the same template as `latest`.
  let duplicates: [ControllerRevision]
  /// The request that creates `latest` or gives it the highest number, if one is needed.
  let write: APIRequest?
  let collisionCount: Int

  /// Finds or makes the revision of `template`. A new one has its hash in the label `hashLabel`. `known`
  /// names a revision that counts as holding the template whatever its data.
  init(
    of owner: some ResourceView, template: PodTemplateSpec, revisions: [ControllerRevision],
    hashLabel: String,
    collisionCount: Int, known: String? = nil, cache: Cache
  ) {
    let data = RevisionData(template)
    var all = revisions.sorted {
      $0.revision != $1.revision ? $0.revision < $1.revision : $0.ageOrder < $1.ageOrder
    }
    let matches = all.indices.filter { data.isStored(in: all[$0]) }
    duplicates = matches.dropLast().map { all[$0] }
    let found = (matches.last ?? all.firstIndex { $0.name == known }).map { all.remove(at: $0) }
    let nextNumber = min(all.last?.revision ?? 0, .max - 1) + 1
    others = all
    if let found {
      (latest, self.collisionCount) = (found, collisionCount)
      // A rollback makes an old revision the newest. A patch leaves the bytes of the immutable data alone.
      let patch: JSONValue = [
        "metadata": ["resourceVersion": .string(found.resourceVersion)],
        "revision": .integer(Int64(nextNumber)),
      ]
      write = found.revision < nextNumber ? .patch(found, .merge, patch) : nil
      return
    }
    var revision = ControllerRevision()
    revision.metadata.namespace = owner.namespace
    revision.metadata.labels = template.metadata.labels
    revision.metadata.annotations = owner.annotations
    revision.metadata.ownerReferences = [OwnerReference(controller: owner)]
    revision.data = data.json
    revision.revision = nextNumber
    var count = collisionCount
    var namesake: ControllerRevision?
    while true {
      let hash = NameHash.of(data.bytes, collisionCount: count)
      revision.metadata.name = NameHash.name(owner.name, hash: hash, limit: 223)
      revision.metadata.labels[hashLabel] = hash
      namesake = cache.get(ControllerRevision.self, revision.key)
      guard let namesake, !data.isStored(in: namesake) else { break }
      count += 1
    }
    // A namesake with the same data belongs to an earlier owner of this name. Its pods may be ours now.
    (latest, self.collisionCount) = (namesake ?? revision, count)
    write = namesake == nil ? .create(revision) : nil
  }
}
