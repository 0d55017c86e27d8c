/// The options of a create, update or patch request.
package struct WriteOptions: Sendable {
  package enum FieldValidation: String, Sendable {
    case ignore = "Ignore"
    case warn = "Warn"
    case strict = "Strict"
  }

  package var isDryRun = false
  /// Empty when the client did not say: then it is told from its user agent.
  package var fieldManager = ""
  package var fieldValidation = FieldValidation.warn
  /// Of an apply alone.
  package var isForced = false
  /// Whether the request's verb is patch, which includes apply.
  package var isPatch = false
  /// Set if the request names the Lease of its sender.
  package var fence: WriteFence?

  package init() {}
}
