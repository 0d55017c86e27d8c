package import KubeObject

/// Puts what someone applies into an object, and takes out of it what they no longer apply.
package enum FieldMerge {
  package static func merged(_ live: JSONValue, _ intent: JSONValue, _ schema: any MergeSchema) -> JSONValue {
    let form = FieldWalk.form(of: intent, schema)
    switch (form, intent, live) {
    case (.object, .object(let changes), .object(var members)):
      for (name, change) in changes {
        if let there = members[name] {
          members[name] = .null
          members[name] = merged(there, change, schema.field(name) ?? FreeSchema())
        } else {
          members[name] = change
        }
      }
      return .object(members)
    case (.set, .array, .array), (.list, .array, .array): return list(live, intent, schema, form)
    // A null names no member or element, so it removes none that others own.
    case (.object, .null, .object), (.set, .null, .array), (.list, .null, .array):
      return live.isHollow ? intent : live
    default: return intent
    }
  }

  /// The elements of both, in the order of the intent; others stay before those that they stood before.
  private static func list(
    _ live: JSONValue, _ intent: JSONValue, _ schema: any MergeSchema, _ form: MergeForm
  ) -> JSONValue {
    let old = (live.array ?? []).map { (step: step($0, form), value: $0) }
    let there = FieldWalk.children(of: live, schema, form)
    let changes = FieldWalk.children(of: intent, schema, form)
    let new = changes.entries
    let shared = new.map(\.step).filter { there[$0] != nil }
    var nextShared = 0
    var taken: Set<PathElement> = []
    var items: [JSONValue] = []
    items.reserveCapacity(old.count + new.count)
    func take(_ entry: (step: PathElement, value: JSONValue)) {
      taken.insert(entry.step)
      // Elements that share their keys are replaced.
      let single = there.repeated[entry.step] == nil ? there[entry.step] : .none
      items.append(single.map { merged($0, entry.value, schema.element) } ?? entry.value)
      if nextShared < shared.count, shared[nextShared] == entry.step { nextShared += 1 }
    }
    var (left, right) = (0, 0)
    while left < old.count || right < new.count {
      if left < old.count {
        let step = old[left].step
        guard changes[step] != nil else {
          items.append(old[left].value)
          left += 1
          continue
        }
        // One that comes later in the intent's order, or that was taken, has no place here.
        let isLater = nextShared < shared.count && shared[nextShared] != step
        if right < new.count, new[right].step == step {
          left += 1
        } else if right < new.count, isLater {
          left += 1
          continue
        } else if taken.contains(step) {
          left += 1
        }
      }
      if right < new.count {
        take(new[right])
        right += 1
      }
    }
    return .array(items)
  }

  private static func step(_ item: JSONValue, _ form: MergeForm) -> PathElement {
    if case .list(let keys) = form { return FieldWalk.step(to: item, keys) }
    return .value(item)
  }

  /// Without the fields that a manager applied `last` and nobody has now, as structured-merge-diff finds them. A
  /// struct goes with the last field that anyone has in it, and takes its defaults along. An element of a list goes
  /// whatever others wrote into it.
  /// - owned: what the managers of each version have, first that of `last`.
  /// - surviving: what is left of the pruned value after conversions. Fields of `last` that it lacks go, too.
  static func pruned(
    _ value: JSONValue, _ schema: any MergeSchema, last: FieldSet, owned: [FieldSet],
    surviving: (JSONValue) -> JSONValue = { $0 }
  ) -> JSONValue {
    func fields(of value: JSONValue) -> FieldSet { FieldWalk.fields(of: value, schema).withStructs(schema) }
    let (all, last) = (fields(of: value), last.withStructs(schema))
    var rest = removing(last, from: value, schema)
    for set in owned {
      let lost = all.difference(fields(of: rest)).difference(set.withStructs(schema))
      rest = removing(lost, from: value, schema)
    }
    return removing(all.difference(fields(of: surviving(rest))).intersection(last), from: value, schema)
  }

  /// An object or a list of which nothing is left becomes null.
  private static func removing(_ gone: FieldSet, from value: JSONValue, _ schema: any MergeSchema)
    -> JSONValue
  {
    if gone.isEmpty { return value }
    let form = FieldWalk.form(of: value, schema)
    switch (form, value) {
    case (.object, .object(var members)):
      for name in members.keys {
        let step = PathElement.field(name)
        guard gone.touches(step), let there = members[name] else { continue }
        let inner = schema.field(name) ?? FreeSchema()
        members[name] = gone.contains(step) ? .none : .some(removing(gone[step], from: there, inner))
      }
      return members.isEmpty ? .null : .object(members)
    case (.set, .array(let items)), (.list, .array(let items)):
      var rest: [JSONValue] = []
      for item in items {
        let step = step(item, form)
        if !gone.contains(step) { rest.append(removing(gone[step], from: item, schema.element)) }
      }
      return rest.isEmpty ? .null : .array(rest)
    default: return value
    }
  }
}
