package import KubeAccess
package import KubeDiscovery
package import KubeObject

/// Asks whether the caller may do what the request itself didn't tell of, as to create what a write finds missing.
/// Throws 403.
package typealias PermissionCheck = @Sendable () async throws(APIStatus) -> Void

/// A request that writes: what, how, and on whose behalf. A class, for each step that waits would hold a copy.
package final class WriteCall: Sendable {
  package let scope: ObjectScope
  package let options: WriteOptions
  package let user: UserInfo
  /// Whom the fields belong to that it writes.
  package let manager: String
  /// Asked before an update or an apply creates what isn't there; nil: it may.
  package let mayCreate: PermissionCheck?

  package init(
    _ scope: ObjectScope, options: WriteOptions, user: UserInfo, manager: String,
    mayCreate: PermissionCheck? = nil
  ) {
    self.scope = scope
    self.options = options
    self.user = user
    self.manager = manager
    self.mayCreate = mayCreate
  }

  func with(_ scope: ObjectScope) -> WriteCall {
    WriteCall(scope, options: options, user: user, manager: manager, mayCreate: mayCreate)
  }
}

/// An object as a verb leaves it.
package struct WrittenObject: Sendable {
  package enum Content: Sendable {
    case stored(KeptObject)
    /// Of a dry run, or of an update that let it go. In the storage version.
    case notStored(JSONValue)
  }

  package var content: Content
  package var isNew = false
  package var warnings: [String] = []

  // Inlined into `Registry.update`, it crashes the optimizer of Swift 6.3.1.
  @inline(never)
  var revision: Int64? { if case .stored(let kept) = content { kept.revision } else { nil } }

  /// In the storage version.
  func object(_ codec: ObjectCodec) throws(APIStatus) -> JSONValue {
    switch content {
    case .stored(let kept): try codec.decode(kept)
    case .notStored(let object): object
    }
  }
}
