internal import KubeClient
package import KubeObject

/// What an informer's handlers hear.
package enum ObjectChange: Sendable, Equatable {
  case added(JSONValue)
  /// Where both are the same, it is a resync.
  case updated(old: JSONValue, new: JSONValue)
  /// The object as it was last. Not so where its end was missed, and only a later list told of it: then it is
  /// one that it was earlier.
  case deleted(JSONValue, isLastState: Bool)

  /// As it is now, or was last.
  package var object: JSONValue {
    switch self {
    case .added(let object), .updated(_, let object), .deleted(let object, _): object
    }
  }
}

extension IndexedObjects {
  /// Takes a reflector's change, and gives what it means for handlers: the same as if no event had ever been
  /// missed.
  package mutating func apply(_ change: ReflectorState.Change) -> [ObjectChange] {
    switch change {
    case .put(let object): return take(object)
    case .remove(let object):
      return remove(object.key) == nil ? [] : [.deleted(object, isLastState: true)]
    case .replace(let objects):
      let kept = Set(objects.map(\.key))
      var changes: [ObjectChange] = []
      for key in keys where !kept.contains(key) {
        if let old = remove(key) { changes.append(.deleted(old, isLastState: false)) }
      }
      for object in objects { changes += take(object) }
      return changes
    }
  }

  private mutating func take(_ object: JSONValue) -> [ObjectChange] {
    guard let old = put(object) else { return [.added(object)] }
    // Another object of the same name: the end of the first was missed.
    guard exactly(old.uid, object.uid) else { return [.deleted(old, isLastState: false), .added(object)] }
    return exactly(old.resourceVersion, object.resourceVersion) ? [] : [.updated(old: old, new: object)]
  }
}
