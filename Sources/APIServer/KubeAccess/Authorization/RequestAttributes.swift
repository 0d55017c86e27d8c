package import KubeObject

/// What a request wants to do, as authorizers judge it.
package struct RequestAttributes: Sendable, Equatable {
  package var user: UserInfo
  /// Of a resource: get, list, watch, create, update, patch, delete, deletecollection, or a verb of its own,
  /// as impersonate, bind, escalate, approve. Of another path: the HTTP method in lower case.
  package var verb: String
  package var isResource: Bool
  /// Of the request; what authorizes paths that are no resource.
  package var path: String
  package var group: String
  package var version: String
  package var resource: String
  /// Empty for the resource itself.
  package var subresource: String
  /// Empty for cluster-scoped resources and for all namespaces.
  package var namespace: String
  /// Empty for creations and for collections, but for those whose field selector names one object.
  package var name: String
  /// Of collections: nodes may list what selects them.
  package var fieldSelector: FieldSelector
  /// The label selector of a request for a collection. It stays text, because only webhooks look at it.
  package var labelSelector: String

  package init(
    user: UserInfo, verb: String, isResource: Bool = true, path: String = "", group: String = "",
    version: String = "", resource: String = "", subresource: String = "", namespace: String = "",
    name: String = "", fieldSelector: FieldSelector = .everything, labelSelector: String = ""
  ) {
    self.user = user
    self.verb = verb
    self.isResource = isResource
    self.path = path
    self.group = group
    self.version = version
    self.resource = resource
    self.subresource = subresource
    self.namespace = namespace
    self.name = name
    self.fieldSelector = fieldSelector
    self.labelSelector = labelSelector
  }
}

/// What an authorizer says, and why.
package enum Decision: Sendable, Equatable {
  case allow(String)
  /// No other authorizer is asked.
  case deny(String)
  case noOpinion(String)
}

/// Says whether a request may be done. Throws only where it can't find out.
package protocol Authorizer: Sendable {
  func authorize(_ attributes: RequestAttributes) async throws(APIStatus) -> Decision
}
