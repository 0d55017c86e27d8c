package import KubeAccess
package import KubeObject

/// What the expressions of admission see of a request. Objects are viewed in place, and never converted.
package struct ExpressionInputs {
  package var object: JSONValue?
  package var oldObject: JSONValue?
  package var params: JSONValue?
  package var namespace: JSONValue?
  /// These two are called only for an expression that mentions `authorizer` or `request`.
  let attributes: () -> RequestAttributes
  let request: () -> JSONValue

  /// - attributes: the user and the resource of the request.
  /// - request: the `request` of an AdmissionReview.
  package init(
    object: JSONValue?, oldObject: JSONValue?, attributes: @autoclosure @escaping () -> RequestAttributes,
    request: @escaping () -> JSONValue
  ) {
    self.object = object
    self.oldObject = oldObject
    self.attributes = attributes
    self.request = request
  }
}
