package import CEL

/// A compiled expression of a policy or a webhook. One that does not compile is kept too: it may be stored, and
/// then the failure policy decides.
package struct AdmissionExpression: Sendable {
  package let source: String
  let program: Result<Program, CompileFailure>
  /// The inputs that take work to provide, and that the expression mentions.
  let usesRequest: Bool
  let usesAuthorizer: Bool
  package let usesNamespace: Bool

  init(source: String, program: Result<Program, CompileFailure>) {
    self.source = source
    self.program = program
    let used: Set<String> = (try? program.get())?.checked.usedVariables ?? []
    usesRequest = used.contains(Input.request.name)
    usesAuthorizer = used.contains(Input.authorizer.name) || used.contains(Input.requestResource.name)
    usesNamespace = used.contains(Input.namespaceObject.name)
  }

  package var failure: CompileFailure? { if case .failure(let failure) = program { failure } else { nil } }
}

/// Why an expression can't be used.
package enum CompileFailure: Error, CustomStringConvertible {
  case invalid(CompileError)
  case wrongType(CELType, expected: [CELType])

  package var description: String {
    switch self {
    case .invalid(let error):
      return (error.stage == .instantiation ? "program instantiation failed: " : "compilation failed: ")
        + error.description
    case .wrongType(let type, let expected):
      let names = expected.map(\.description).joined(separator: " ")
      return "must evaluate to \(expected.count == 1 ? names : "one of [\(names)]") but got \(type)"
    }
  }
}

/// The variables of admission, by their slots.
enum Input: Int, CaseIterable {
  case object, oldObject, params, request, namespaceObject, variables, authorizer, requestResource

  var name: String { self == .requestResource ? "authorizer.requestResource" : "\(self)" }
}
