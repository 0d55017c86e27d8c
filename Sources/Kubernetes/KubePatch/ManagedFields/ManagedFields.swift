package import KubeObject
package import KubeSchema
internal import Sharding

/// Who writes, and how.
package struct FieldManager: Sendable {
  package enum Operation: String, Sendable {
    case apply = "Apply"
    case update = "Update"
  }

  package var name: String
  package var operation: Operation
  package var apiVersion: String
  package var subresource: String

  package init(name: String, operation: Operation, apiVersion: String, subresource: String = "") {
    self.name = name
    self.operation = operation
    self.apiVersion = apiVersion
    self.subresource = subresource
  }

  /// Of an entry; nil for an operation that isn't known.
  fileprivate init?(_ entry: JSONValue) {
    guard let operation = Operation(rawValue: entry["operation"]?.string ?? "") else { return nil }
    self.init(
      name: entry["manager"]?.string ?? "", operation: operation,
      apiVersion: entry["apiVersion"]?.string ?? "", subresource: entry["subresource"]?.string ?? "")
  }

  /// An applier is the same in each version.
  fileprivate func isSame(as other: FieldManager) -> Bool {
    exactly(name, other.name) && operation == other.operation && exactly(subresource, other.subresource)
      && (operation == .apply || exactly(apiVersion, other.apiVersion))
  }

  /// Equal for the managers that `isSame` takes for one.
  fileprivate var key: [ExactText] {
    [name, operation.rawValue, subresource, operation == .apply ? "" : apiVersion].map { ExactText($0) }
  }

  /// As conflicts name it.
  fileprivate var shown: String {
    var text = goQuoted(name)
    if !subresource.isEmpty { text += " with subresource \(goQuoted(subresource))" }
    return operation == .update ? text + " using \(apiVersion)" : text
  }
}

/// Someone else's fields that an intent would change. Its text is upstream's.
package struct ApplyConflict: Error, Sendable {
  package let conflicts: [(manager: String, path: String)]

  package var status: APIStatus {
    let count = conflicts.count
    let message: String
    if count == 1 {
      message = "conflict with \(conflicts[0].manager): \(conflicts[0].path)"
    } else {
      var lines: [String] = []
      for manager in Set(conflicts.map(\.manager)).sorted() {
        lines.append("conflicts with \(manager):")
        lines += conflicts.filter { $0.manager == manager }.map { "- \($0.path)" }
      }
      message = lines.joined(separator: "\n")
    }
    return .applyConflict(
      "Apply failed with \(count) conflict\(count == 1 ? "" : "s"): \(message)",
      causes: conflicts.map {
        .init(reason: "FieldManagerConflict", message: "conflict with \($0.manager)", field: $0.path)
      })
  }
}

/// `metadata.managedFields` (KEP-555): which writer has which fields.
package enum ManagedFields {
  /// More writers than this that don't apply are taken for one.
  private static let maxUpdaters = 10
  private static let ancient = "ancient-changes"
  private static let beforeFirst = "before-first-apply"

  private struct Entry {
    var manager: FieldManager
    var fields: FieldSet
    /// As it stands in the object; empty for none.
    var time: String
  }

  /// Writes down that `manager` made `new` of `live`, which is nil for a new object. Both are in the manager's
  /// version.
  /// - isReset: fields that this way of writing leaves as they are, whatever is sent; they are nobody's by it.
  package static func update(
    live: JSONValue?, new: inout JSONValue, manager: FieldManager, schema: any MergeSchema,
    empty: @autoclosure () -> JSONValue, now: Timestamp, versions: OtherVersions? = nil,
    isReset: (FieldSet) -> FieldSet
  ) {
    // A client that sends none of it, or nonsense, means what is there; one that sends an empty list or an
    // empty entry wants it forgotten. Subresources have no say.
    var sent = manager.subresource.isEmpty ? new.at("metadata", "managedFields")?.array : nil
    if sent?.count == 1, sent?.first?.object?.isEmpty == true { sent = [] }
    if sent?.contains(where: { !isWellFormed($0) }) == true { sent = nil }
    let known = live?.at("metadata", "managedFields")?.array
    // What was forgotten stays so until someone applies: a part of the truth would hide conflicts.
    if live != nil, (sent ?? known ?? []).isEmpty { return new.remove("metadata", "managedFields") }
    let comparison = FieldComparison(live ?? empty(), new, schema, ignoredMetadata: nobodysMetadata)
    let changed = isReset(comparison.modified.union(comparison.added))
    let removed = isReset(comparison.removed)
    let own = stripped(changed)
    if versions == nil, let known, !known.isEmpty, sent == nil || sent == known, removed.isEmpty,
      let renewed = renewed(known, changed: changed, own: own, manager, now)
    {
      return new.set("metadata", "managedFields", to: .array(renewed))
    }
    var entries = read(sent ?? known ?? [], for: manager, schema, versions)
    var converted: [String: FieldComparison] = [:]
    if let versions, let live {
      converted = versions.comparisons(live, new, in: entries.map(\.manager.apiVersion))
    }
    for at in entries.indices {
      let other = converted[entries[at].manager.apiVersion]
      if !entries[at].manager.isSame(as: manager) {
        let taken = other.map { isReset($0.modified.union($0.added)) } ?? changed
        entries[at].fields = entries[at].fields.difference(taken)
      }
      entries[at].fields = entries[at].fields.difference(other.map { isReset($0.removed) } ?? removed)
    }
    if !own.isEmpty {
      if let at = entries.firstIndex(where: { $0.manager.isSame(as: manager) }) {
        entries[at].fields = entries[at].fields.union(own)
        entries[at].time = now.text
      } else {
        entries.append(Entry(manager: manager, fields: own, time: now.text))
      }
    }
    write(capped(entries), into: &new)
  }

  /// What `intent` makes of `live`, nil for a new object, with the managed fields of that. Throws when it would change
  /// what others have, unless forced: then it takes them over.
  package static func apply(
    live: JSONValue?, intent: JSONValue, manager: FieldManager, schema: any MergeSchema,
    empty: @autoclosure () -> JSONValue, force: Bool, now: Timestamp, versions: OtherVersions? = nil,
    isReset: (FieldSet) -> FieldSet
  ) throws(ApplyConflict) -> JSONValue {
    var intent = intent
    intent.remove("metadata", "managedFields")
    var before = live ?? intent.bare
    let hadEntries = before.at("metadata", "managedFields")?.array?.isEmpty == false
    var entries = read(before.at("metadata", "managedFields")?.array ?? [], for: manager, schema, versions)
    before.remove("metadata", "managedFields")
    if live != nil, !hadEntries {
      let written = FieldComparison(empty(), before, schema)
      let all = written.added.union(written.modified)
      let first = FieldManager(
        name: beforeFirst, operation: .update, apiVersion: manager.apiVersion,
        subresource: manager.subresource)
      entries.append(Entry(manager: first, fields: isReset(stripped(all)), time: now.text))
    }
    let named = isReset(FieldWalk.fields(of: intent, schema))
    let own = stripped(named)
    let place = entries.firstIndex { $0.manager.isSame(as: manager) }
    let last = place.map { entries[$0].fields } ?? FieldSet()
    let others = entries.indices.filter { $0 != place }
    var result = FieldMerge.merged(before, intent, schema)
    // Kubernetes prunes in the version of each manager, and the conversion of a built-in kind drops nulls.
    let dropsNulls = schema is TypedSchema && entries.contains { $0.manager.apiVersion != manager.apiVersion }
    // Pruning and converting are slow, and needless for a manager that drops nothing.
    if let place,
      dropsNulls || entries[place].manager.apiVersion != manager.apiVersion || !last.difference(named).isEmpty
    {
      func translated(_ fields: FieldSet, from version: String) -> FieldSet {
        versions?.translated(fields, from: version, in: before, schema) ?? fields
      }
      // Each version is converted once, however many managers it has.
      var owned: [String: FieldSet] = [:]
      for at in others {
        let version = entries[at].manager.apiVersion
        owned[version] = entries[at].fields.union(owned[version] ?? FieldSet())
      }
      for (version, fields) in owned.sorted(by: { $0.key < $1.key }) {
        owned[version] = translated(fields, from: version)
      }
      owned[manager.apiVersion] = named.union(nobodys).union(owned[manager.apiVersion] ?? FieldSet())
      let first = owned.removeValue(forKey: entries[place].manager.apiVersion)
      // A client can name any number of versions, and each set costs a walk over the object.
      let rest = owned.values.reduce(FieldSet()) { $0.union($1) }
      let sets = [first ?? FieldSet(), rest].filter { !$0.isEmpty }
      let applied = translated(last, from: entries[place].manager.apiVersion)
      result = FieldMerge.pruned(result, schema, last: applied, owned: sets) { pruned in
        guard dropsNulls, let decoded = versions?.convert(pruned, manager.apiVersion) else { return pruned }
        return decoded.object
      }
    }
    let comparison = FieldComparison(before, result, schema)
    let changed = isReset(comparison.modified.union(comparison.added))
    let inherited = changed.isEmpty ? FieldSet() : LastApplied.fields(of: before, for: manager, schema)
    var conflicts: [(manager: String, path: String)] = []
    let converted = versions?.comparisons(before, result, in: others.map { entries[$0].manager.apiVersion })
    for at in others {
      let other = converted?[entries[at].manager.apiVersion]
      let both = entries[at].fields.intersection(
        other.map { isReset($0.modified.union($0.added)) } ?? changed)
      conflicts += both.difference(inherited).paths.map {
        (entries[at].manager.shown, $0.map(\.shown).joined())
      }
      entries[at].fields = entries[at].fields.difference(both).difference(
        isReset((other ?? comparison).removed))
    }
    if !conflicts.isEmpty, !force { throw ApplyConflict(conflicts: conflicts) }
    let isSame = last == own && changed.isEmpty && comparison.removed.isEmpty
    if let place {
      entries[place].fields = own
      entries[place].manager = manager
      if !isSame { entries[place].time = now.text }
    } else {
      entries.append(Entry(manager: manager, fields: own, time: now.text))
    }
    LastApplied.renew(in: &result, intent: intent, for: manager)
    write(entries, into: &result)
    return result
  }

  /// Gives `new` the times of `old` when nothing but them tells the two apart: such a write changes nothing.
  package static func keepTimes(of old: JSONValue, in new: inout JSONValue) {
    // Most writes change something else, too.
    for (name, value) in new.object ?? JSONObject() where name != "metadata" && old[name] != value { return }
    guard let before = old.at("metadata", "managedFields")?.array,
      let after = new.at("metadata", "managedFields")?.array, before.count == after.count, before != after
    else { return }
    let timeless = before.map(\.timeless)
    guard after.allSatisfy({ timeless.contains($0.timeless) }) else { return }
    var same = new
    same.set("metadata", "managedFields", to: .array(before))
    if same == old { new = same }
  }

  /// Fields that are the server's, or that name the object, are nobody's.
  private static func stripped(_ set: FieldSet) -> FieldSet { set.difference(nobodys) }

  /// Clients may send these or leave them out.
  private static let nobodysMetadata = [
    "name", "namespace", "creationTimestamp", "selfLink", "uid", "clusterName", "generation", "managedFields",
    "resourceVersion",
  ]

  private static let nobodys: FieldSet = {
    func member(_ name: String) -> FieldSet.Node { FieldSet.Node(step: .field(name), isMember: true) }
    var metadata = member("metadata")
    metadata.below = FieldSet(nobodysMetadata.map(member))
    return FieldSet([metadata, member("apiVersion"), member("kind")])
  }()

  private static func isWellFormed(_ entry: JSONValue) -> Bool {
    FieldManager(entry)?.apiVersion.isEmpty == false && entry["fieldsType"] == "FieldsV1"
  }

  /// Of several entries of one manager the last counts, as upstream. Flux relies on that to take an object over.
  /// - schema: of the version of `writer`.
  private static func read(
    _ entries: [JSONValue], for writer: FieldManager, _ schema: any MergeSchema, _ versions: OtherVersions?
  ) -> [Entry] {
    let all: [Entry] = entries.compactMap { entry in
      guard let manager = FieldManager(entry), versions?.exists(manager.apiVersion) != false else {
        return nil
      }
      var fields = FieldSet(json: entry["fieldsV1"] ?? .null)
      if manager.apiVersion == writer.apiVersion { fields = fields.reconciled(with: schema) }
      return Entry(manager: manager, fields: fields, time: entry["time"]?.string ?? "")
    }
    guard all.count > 1 else { return all }
    var seen: Set<[ExactText]> = []
    return all.reversed().filter { seen.insert($0.manager.key).inserted }.reversed()
  }

  /// The entries of the live object, with nothing new in them but the time of the manager's own; nil where more has
  /// to change. So it is with nearly all that is written again and again, as leases and statuses are, and then no set
  /// of fields is read or written.
  private static func renewed(
    _ entries: [JSONValue], changed: FieldSet, own: FieldSet, _ manager: FieldManager, _ now: Timestamp
  ) -> [JSONValue]? {
    guard entries.count <= maxUpdaters else { return nil }
    var hasOwn = own.isEmpty
    var result: [(manager: FieldManager, time: String, json: JSONValue)] = []
    for var entry in entries {
      guard let writer = FieldManager(entry), var time = entry["time"]?.string,
        let fields = entry["fieldsV1"]?.object, !fields.isEmpty,
        !result.contains(where: { $0.manager.isSame(as: writer) })
      else { return nil }
      if !writer.isSame(as: manager) {
        if changed.meets(fields) { return nil }
      } else if !hasOwn {
        guard own.isContained(in: fields) else { return nil }
        hasOwn = true
        time = now.text
        if entry["time"] != .string(time) { entry["time"] = .string(time) }
      }
      result.append((writer, time, entry))
    }
    guard hasOwn else { return nil }
    if result.count > 1 { result.sort { isBefore(($0.manager, $0.time), ($1.manager, $1.time)) } }
    return result.map { $0.json }
  }

  /// The order in which entries are written.
  private static func isBefore(
    _ one: (manager: FieldManager, time: String), _ other: (manager: FieldManager, time: String)
  ) -> Bool {
    let left = (one.manager.operation.rawValue, one.time, one.manager.name)
    let right = (other.manager.operation.rawValue, other.time, other.manager.name)
    return left == right
      ? (one.manager.apiVersion, one.manager.subresource)
        < (other.manager.apiVersion, other.manager.subresource) : left < right
  }

  /// The oldest of too many are put together, those of each version by themselves.
  private static func capped(_ entries: [Entry]) -> [Entry] {
    guard entries.count > maxUpdaters else { return entries }
    let updaters = entries.indices.filter {
      entries[$0].manager.operation == .update && !entries[$0].fields.isEmpty
    }.sorted { one, other in
      (entries[one].time, entries[one].manager.name, one)
        < (entries[other].time, entries[other].manager.name, other)
    }
    var left = updaters.count
    var bucket: [String: Int] = [:]
    var result: [Entry?] = entries
    for at in updaters where left > maxUpdaters {
      let entry = entries[at]
      guard let place = bucket[entry.manager.apiVersion], let old = result[place] else {
        bucket[entry.manager.apiVersion] = at
        continue
      }
      let manager = FieldManager(name: ancient, operation: .update, apiVersion: entry.manager.apiVersion)
      result[place] = Entry(manager: manager, fields: old.fields.union(entry.fields), time: entry.time)
      result[at] = nil
      left -= 1
    }
    return result.compactMap { $0 }
  }

  private static func write(_ entries: [Entry], into object: inout JSONValue) {
    var written = entries.filter { !$0.fields.isEmpty }
    if written.count > 1 { written.sort { isBefore(($0.manager, $0.time), ($1.manager, $1.time)) } }
    guard !written.isEmpty else {
      object.remove("metadata", "managedFields")
      return
    }
    let json = written.map { entry(of: $0.manager, time: $0.time, fields: $0.fields.json) }
    object.set("metadata", "managedFields", to: .array(json))
  }

  static func entry(of manager: FieldManager, time: String, fields: JSONValue) -> JSONValue {
    var object = JSONObject(minimumCapacity: 7)
    object.append("manager", .string(manager.name))
    object.append("operation", .string(manager.operation.rawValue))
    object.append("apiVersion", .string(manager.apiVersion))
    if !time.isEmpty { object.append("time", .string(time)) }
    object.append("fieldsType", "FieldsV1")
    object.append("fieldsV1", fields)
    if !manager.subresource.isEmpty { object.append("subresource", .string(manager.subresource)) }
    return .object(object)
  }
}

extension JSONValue {
  fileprivate var timeless: JSONValue {
    var entry = self
    entry["time"] = nil
    return entry
  }

  /// What an object that isn't there yet is known to be: its kind and its name.
  fileprivate var bare: JSONValue {
    var value: JSONValue = ["metadata": [:]]
    for name in ["apiVersion", "kind"] { value[name] = self[name] }
    for name in ["name", "namespace"] {
      if let text = at("metadata", name) { value.set("metadata", name, to: text) }
    }
    return value
  }
}

extension JSONValue {
  /// An object of a type as Go has it before anyone sets a field: what isn't a pointer is there. It is what creation
  /// is compared with.
  package static func empty(_ type: TypeID) -> JSONValue {
    if let known = emptyObjects.read({ $0[type] }) { return known }
    var object = (try? Protobuf.decode([][...], as: type)) ?? [:]
    fillLists(&object, type, depth: 0)
    emptyObjects.update { $0[type] = object }
    return object
  }

  /// At most one for each built-in type.
  private static let emptyObjects = Published<[TypeID: JSONValue]>([:])

  /// Go writes an empty list of a field that must be there as null.
  private static func fillLists(_ object: inout JSONValue, _ type: TypeID, depth: Int) {
    guard depth < 20 else { return }
    for field in Schema.shared[type].fields {
      switch field.type {
      case .array where field.isRequired && object[field.name] == nil: object[field.name] = .null
      case .object(let inner) where object[field.name] != nil:
        object.update(field.name) { fillLists(&$0, inner, depth: depth + 1) }
      default: break
      }
    }
  }
}
