/// What the clients of any number of API servers saw of one collection of Kubernetes objects.
///
/// Times are nanoseconds of one clock that all clients share, and a revision is a resourceVersion. The collection is
/// empty at `start`, and only `operations` write to it. A write of unknown outcome is found by its value. So two
/// writes may have the same value only if at most one of them can apply, as with updates of one revision.
package struct APIHistory: Sendable, Equatable {
  package var start: Int64
  /// In any order.
  package var operations: [Operation]
  /// Together they must span all revisions that `operations` saw, because only a watch shows a deletion's.
  package var watches: [Watch]

  package init(start: Int64, operations: [Operation] = [], watches: [Watch] = []) {
    self.start = start
    self.operations = operations
    self.watches = watches
  }

  /// One version of an object.
  package struct Object: Sendable, Equatable {
    package var name: String
    package var uid: String
    package var revision: Int64
    package var value: String
    /// The value that a patch has replaced. It is empty after other writes.
    package var previous: String

    package init(name: String, uid: String, revision: Int64, value: String, previous: String = "") {
      self.name = name
      self.uid = uid
      self.revision = revision
      self.value = value
      self.previous = previous
    }
  }

  package struct Operation: Sendable, Equatable {
    package var id: Int64
    package var invoked: Int64
    package var returned: Int64
    package var request: Request
    package var outcome: Outcome

    package init(id: Int64, invoked: Int64, returned: Int64, _ request: Request, _ outcome: Outcome) {
      self.id = id
      self.invoked = invoked
      self.returned = returned
      self.request = request
      self.outcome = outcome
    }
  }

  package enum Request: Sendable, Equatable {
    case create(String, value: String)
    case update(String, value: String, ifRevision: Int64)
    /// It copies `value` to `previous` and then sets `value`, so it shows what it was applied to.
    case patch(String, value: String)
    case delete(String, ifRevision: Int64?)
    /// A read is consistent if it names no resourceVersion.
    case get(String, isConsistent: Bool)
    case list(isConsistent: Bool)
  }

  package enum Outcome: Sendable, Equatable {
    case object(Object)
    case deleted(uid: String)
    /// A list is not complete if its client did not get the last page.
    case pages([Page], isComplete: Bool)
    case failed(Failure)
    /// A write may have been applied, or may still be.
    case unknown
  }

  /// Why a request was not applied, and never will be.
  package enum Failure: String, Sendable {
    case notFound = "NotFound"
    case alreadyExists = "AlreadyExists"
    case conflict = "Conflict"
    /// The reason says nothing about the object, as with overload.
    case other = "Other"
  }

  package struct Page: Sendable, Equatable {
    package var revision: Int64
    package var objects: [Object]

    package init(revision: Int64, objects: [Object]) {
      self.revision = revision
      self.objects = objects
    }
  }

  /// One watch request. A client that resumes begins another.
  package struct Watch: Sendable, Equatable {
    package var id: Int64
    /// The resourceVersion of the request.
    package var after: Int64
    /// In the order of their arrival.
    package var events: [Event]

    package init(id: Int64, after: Int64, events: [Event] = []) {
      self.id = id
      self.after = after
      self.events = events
    }
  }

  package struct Event: Sendable, Equatable {
    package enum Kind: String, Sendable {
      case added = "ADDED"
      case modified = "MODIFIED"
      case deleted = "DELETED"
      case bookmark = "BOOKMARK"
    }

    package var received: Int64
    package var kind: Kind
    /// A deleted object has the revision of its deletion. That of a bookmark has only a revision.
    package var object: Object

    package init(received: Int64, _ kind: Kind, _ object: Object) {
      self.received = received
      self.kind = kind
      self.object = object
    }
  }
}

extension APIHistory.Request {
  /// The name of its object, which is empty for a list.
  var name: String {
    switch self {
    case .create(let name, _), .update(let name, _, _), .patch(let name, _): name
    case .delete(let name, _), .get(let name, _): name
    case .list: ""
    }
  }

  /// What a creation, an update or a patch writes.
  var value: String? {
    switch self {
    case .create(_, let value), .update(_, let value, _), .patch(_, let value): value
    case .delete, .get, .list: nil
    }
  }

  /// The revision that its object must have.
  var precondition: Int64? {
    switch self {
    case .update(_, _, let revision): revision
    case .delete(_, let revision): revision
    case .create, .patch, .get, .list: nil
    }
  }
}

extension APIHistory.Request: CustomStringConvertible {
  package var description: String {
    let condition = precondition.map { " at revision \($0)" } ?? ""
    return switch self {
    case .create(let name, let value): "the creation of \(name)=\(value)"
    case .update(let name, let value, _): "the update \(name)=\(value)\(condition)"
    case .patch(let name, let value): "the patch \(name)=\(value)"
    case .delete(let name, _): "the deletion of \(name)\(condition)"
    case .get(let name, _): "the get of \(name)"
    case .list: "the list"
    }
  }
}

extension APIHistory.Object: CustomStringConvertible {
  package var description: String {
    "\(name)=\(value) (revision \(revision)\(previous.isEmpty ? "" : ", patched from \(previous)"))"
  }
}

extension APIHistory.Operation: CustomStringConvertible {
  package var description: String {
    let result =
      switch outcome {
      case .object(let object): "\(object)"
      case .deleted: "deleted"
      case .pages(let pages, _): pages.map { "\($0.objects) at \($0.revision)" }.joined(separator: ", ")
      case .failed(let failure): failure.rawValue
      case .unknown: "unknown"
      }
    return "operation \(id), from \(invoked / 1000) to \(returned / 1000) µs, \(request): \(result)"
  }
}
