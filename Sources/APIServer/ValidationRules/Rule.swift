internal import KubeCEL
internal import KubeObject

/// An element of `x-kubernetes-validations`.
struct Rule: Sendable {
  let expression: String
  let message: String
  let messageExpression: String
  let reason: String?
  let fieldPath: String
  let optionalOldSelf: Bool?

  init(_ json: JSONValue) {
    expression = json["rule"]?.string ?? ""
    message = json["message"]?.string ?? ""
    messageExpression = json["messageExpression"]?.string ?? ""
    reason = json["reason"]?.string
    fieldPath = json["fieldPath"]?.string ?? ""
    optionalOldSelf = json["optionalOldSelf"]?.bool
  }

  /// How an error of the evaluation names the rule.
  var title: String { (message.isEmpty ? expression : message).withoutOuterSpace }

  /// The message of a failure, unless `messageExpression` gives one.
  var failureMessage: String { message.isEmpty ? "failed rule: " + title : title }

  var errorKind: FieldError.Kind {
    switch reason {
    case "FieldValueForbidden": .forbidden
    case "FieldValueRequired": .required
    case "FieldValueDuplicate": .duplicate
    default: .invalid
    }
  }

  /// The rule as kube-apiserver's errors show it.
  var shown: JSONValue {
    var object = JSONObject()
    object["Rule"] = .string(expression)
    object["Message"] = .string(message)
    object["MessageExpression"] = .string(messageExpression)
    object["Reason"] = reason.map(JSONValue.string) ?? JSONValue.null
    object["FieldPath"] = .string(fieldPath)
    object["OptionalOldSelf"] = optionalOldSelf.map(JSONValue.bool) ?? JSONValue.null
    return .object(object)
  }
}

extension String {
  var hasLineBreak: Bool { utf8.contains { $0 == 0x0A || $0 == 0x0D } }
}
