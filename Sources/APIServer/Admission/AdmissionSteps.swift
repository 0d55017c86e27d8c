package import Catalog
package import KubeAccess
package import KubeObject
package import KubeSchema

/// What is done to a resource, as admission is told of it.
package struct AdmissionRequest: Sendable {
  package enum Operation: String, Sendable {
    case create = "CREATE"
    case update = "UPDATE"
    case delete = "DELETE"
    case connect = "CONNECT"
  }

  package var operation: Operation
  package var scope: ObjectScope
  package var user: UserInfo
  package var isDryRun: Bool
  /// nil for a creation.
  package var old: JSONValue?
  /// False for a POST, whose body alone has the name: RBAC's `resourceNames` never allow one.
  package var isNamedByPath: Bool
  /// Whether the request is a PATCH. Some permissions are checked with the request's own verb.
  package var isPatch = false
  /// Whether the API server makes this write for itself. The controllers in its process are ordinary clients.
  package var isServersOwn = false
  /// Whether it deletes an object that is already terminating, and changes nothing.
  package var isRepeatedDeletion = false
  /// The source of the request's `CreateOptions`, `UpdateOptions` or `DeleteOptions`.
  package var options: (any AdmissionOptions)?
  /// Without one, objects are passed on as they are.
  package var converter: (any AdmissionConverter)?

  /// Whether webhooks and policies are asked.
  var isAdmittedDynamically: Bool { !isServersOwn && !isRepeatedDeletion }

  /// Where warnings and audit annotations go. The server's own writes have none.
  package var notes: RequestNotes? { RequestNotes.current }

  package init(
    operation: Operation, scope: ObjectScope, user: UserInfo, isDryRun: Bool, old: JSONValue?,
    isNamedByPath: Bool
  ) {
    self.operation = operation
    self.scope = scope
    self.user = user
    self.isDryRun = isDryRun
    self.old = old
    self.isNamedByPath = isNamedByPath
  }
}

/// The options of a request. They are rendered only for a webhook or a policy that is called.
package protocol AdmissionOptions: Sendable {
  func json(for operation: AdmissionRequest.Operation) -> JSONValue
}

/// The steps between reading a request and storing its object. Built-in objects come in the storage version of
/// their kind.
package protocol AdmissionSteps: Sendable {
  /// Completes or refuses. Runs before the object is prepared and checked; maybe several times for one
  /// request, once for each state of the object that the write meets. The object of a deletion is null.
  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus)
  /// Refuses. Runs after the object's own checks, on what would be stored; nil for a deletion.
  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus)
  /// Returns the other groups and versions in which the objects of a resource are served.
  func equivalents(of served: ServedResource) -> [ServedResource]
  /// Waits until a write to a webhook configuration, a policy or a binding is in force at this server.
  func catchUp(with resource: GroupResource, at revision: Int64) async
}

extension AdmissionSteps {
  package func equivalents(of served: ServedResource) -> [ServedResource] { [] }
  package func catchUp(with resource: GroupResource, at revision: Int64) async {}
}
