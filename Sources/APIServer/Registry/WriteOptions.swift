/// The options of a create, update or patch request.
package struct WriteOptions: Sendable {
  package enum FieldValidation: String, Sendable {
    case ignore = "Ignore"
    case warn = "Warn"
    case strict = "Strict"
  }

  package var isDryRun = false
  /// If this is empty, the manager's name is derived from the user agent.
  package var fieldManager = ""
  package var fieldValidation = FieldValidation.warn
  /// Whether an apply takes over the fields on which it conflicts with other managers.
  package var isForced = false
  /// Whether the request's verb is patch, which includes apply.
  package var isPatch = false
  /// Set if the request names the Lease of its sender.
  package var fence: WriteFence?

  package init() {}
}
