package import KubeObject
internal import KubeSchema

extension APIStatus {
  /// The answer to a request that authorizers don't allow, in the words that users know: `pods is forbidden:
  /// User "x" cannot list resource "pods" in API group "" in the namespace "y"`.
  ///
  /// - reason: what the authorizers said; may be empty.
  package static func forbidden(_ attributes: RequestAttributes, reason: String) -> APIStatus {
    var why = "User \(goQuoted(attributes.user.name)) cannot \(attributes.verb) "
    if attributes.isResource {
      var resource = attributes.resource
      if !attributes.subresource.isEmpty { resource += "/" + attributes.subresource }
      why += "resource \(goQuoted(resource)) in API group \(goQuoted(attributes.group)) "
      why +=
        attributes.namespace.isEmpty
        ? "at the cluster scope" : "in the namespace \(goQuoted(attributes.namespace))"
    } else {
      why += "path \(goQuoted(attributes.path))"
    }
    why = safe(why)
    if !reason.isEmpty { why += ": " + reason }
    let resource = GroupResource(group: attributes.group, resource: attributes.resource)
    return forbidden(resource, attributes.name, why)
  }

  /// What a browser could take for markup is escaped: the client chose parts of this text.
  private static func safe(_ text: String) -> String {
    guard text.utf8.contains(where: { "&<>".utf8.contains($0) }) else { return text }
    var result = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "&": result += "&amp;"
      case "<": result += "&lt;"
      case ">": result += "&gt;"
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result
  }
}
