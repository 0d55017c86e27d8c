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
    case (.object, .null, .object), (.set, .null, .array), (.list, .null, .array): return live
    default: return intent
    }
  }

  /// Sets the objects and lists to null that the intent has as null, and in which nothing is left.
  static func restoreNulls(of intent: JSONValue, in result: inout JSONValue) {
    switch (intent, result) {
    case (.null, .object(let members)) where members.isEmpty: result = .null
    case (.null, .array(let items)) where items.isEmpty: result = .null
    case (.object(let changes), .object):
      for (name, change) in changes where (change.isNull || change.object != nil) && result[name] != nil {
        result.update(name) { restoreNulls(of: change, in: &$0) }
      }
    default: break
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
      items.append(there[entry.step].map { merged($0, entry.value, schema.element) } ?? entry.value)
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
        if taken.contains(step) || (right < new.count && isLater) {
          left += 1
          continue
        }
        if right < new.count, new[right].step == step { left += 1 }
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

  /// Without the fields in `gone`. A struct goes with the last field that anyone has `kept` in it, and takes
  /// its defaults along; an element of a list goes whatever others wrote into it.
  static func pruned(
    _ value: JSONValue, _ schema: any MergeSchema, gone: FieldSet, kept: FieldSet
  ) -> JSONValue {
    let form = FieldWalk.form(of: value, schema)
    switch (form, value) {
    case (.object, .object(var members)):
      for name in members.keys {
        let step = PathElement.field(name)
        guard gone.touches(step), let there = members[name] else { continue }
        let goes = !kept.touches(step) && (schema.names(name) || gone.contains(step))
        let inner = schema.field(name) ?? FreeSchema()
        members[name] = goes ? nil : pruned(there, inner, gone: gone[step], kept: kept[step])
      }
      return .object(members)
    case (.set, .array(let items)), (.list, .array(let items)):
      return .array(
        items.compactMap { item in
          let step = step(item, form)
          if gone.contains(step) { return nil }
          return gone.touches(step) ? pruned(item, schema.element, gone: gone[step], kept: kept[step]) : item
        })
    default: return value
    }
  }

}
