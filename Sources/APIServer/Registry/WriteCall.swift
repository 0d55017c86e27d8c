package import Catalog
package import KubeAccess
package import KubeObject
package import KubeStorage

/// Authorizes a verb that the request's method does not imply, such as the creation of an object that an
/// update finds missing. Throws 403.
package typealias PermissionCheck = @Sendable () async throws(APIStatus) -> Void

/// A write request: its object, its options and its user. It is a class, because each suspended step would
/// otherwise hold a copy.
package final class WriteCall: Sendable {
  package let scope: ObjectScope
  /// The name in the request's path, for which the request was authorized. It is empty for a POST to a
  /// collection, where `scope` gets its name from the body.
  package let pathName: String
  package let options: WriteOptions
  package let user: UserInfo
  /// The field manager that comes to own the written fields.
  package let manager: String
  /// Runs before an update or an apply creates a missing object. Nil allows the creation.
  package let mayCreate: PermissionCheck?
  /// Whether admission has seen the request as another kind, a Scale or a Binding, and is not to see it again.
  let isAdmitted: Bool

  package convenience init(
    _ scope: ObjectScope, options: WriteOptions, user: UserInfo, manager: String,
    mayCreate: PermissionCheck? = nil
  ) {
    self.init(
      scope, pathName: scope.name, options: options, user: user, manager: manager, mayCreate: mayCreate,
      isAdmitted: false)
  }

  private init(
    _ scope: ObjectScope, pathName: String, options: WriteOptions, user: UserInfo, manager: String,
    mayCreate: PermissionCheck?, isAdmitted: Bool
  ) {
    self.scope = scope
    self.pathName = pathName
    self.options = options
    self.user = user
    self.manager = manager
    self.mayCreate = mayCreate
    self.isAdmitted = isAdmitted
  }

  /// Returns the same request for the object that its body names. `pathName` does not change.
  package func with(_ scope: ObjectScope, isAdmitted: Bool = false) -> WriteCall {
    WriteCall(
      scope, pathName: pathName, options: options, user: user, manager: manager, mayCreate: mayCreate,
      isAdmitted: isAdmitted)
  }
}

/// An object as a verb leaves it.
package struct WrittenObject: Sendable {
  package enum Content: Sendable {
    case stored(StoredObject)
    /// The result of a dry run, or of an update that removed the last finalizer. It is in the storage
    /// version.
    case notStored(JSONValue)
  }

  package var content: Content
  package var isNew = false
  package var warnings: [String] = []

  // Inlined into `Registry.guaranteedUpdate`, it crashes the optimizer of Swift 6.3.1.
  @inline(never)
  var revision: Int64? { if case .stored(let stored) = content { stored.modRevision } else { nil } }

  /// In the storage version.
  package func object(_ codec: ObjectCodec) throws(APIStatus) -> JSONValue {
    switch content {
    case .stored(let stored): try codec.decode(stored)
    case .notStored(let object): object
    }
  }
}

extension RequestNotes {
  /// Attaches warnings to the current request, so that they are sent even if it fails later. Without a request, it
  /// returns them.
  package static func take(_ warnings: [String]) -> [String] {
    guard !warnings.isEmpty, let current else { return warnings }
    for warning in warnings { current.warn(warning) }
    return []
  }
}

extension UserInfo {
  /// The user on whose behalf the server makes its own writes, which no webhook or policy sees. No client can
  /// be or impersonate this user, because every client is in `system:authenticated` or `system:unauthenticated`.
  package static let server = UserInfo(name: "system:apiserver", groups: ["system:masters"])
}
