internal import KubeObject

/// Asks for each part of a wanted user whether the requester may take it on, in one way of impersonating.
struct ImpersonationCheck {
  let mode: Impersonation.Mode
  let request: RequestAttributes
  let authorizer: any Authorizer

  private static let group = "authentication.k8s.io"
  private var isNarrow: Bool { mode != .legacy }

  /// The wanted user with the groups that such a user always has.
  func user(_ wanted: UserInfo) async throws(APIStatus) -> UserInfo {
    if isNarrow {
      var attributes = request
      attributes.verb = "impersonate-on:\(mode.rawValue):\(request.verb)"
      try await require(attributes)
    }
    var user = wanted
    try await checkName(&user)
    if !wanted.uid.isEmpty { try await require(attributes(Self.group, "uids", wanted.uid)) }
    try await checkGroups(wanted.groups)
    try await checkExtra(wanted.extra)
    if exactly(user.name, UserInfo.anonymous.name) {
      if !user.isMember(of: KnownGroup.unauthenticated) { user.groups.append(KnownGroup.unauthenticated) }
    } else if !user.isMember(of: KnownGroup.unauthenticated), !user.isMember(of: KnownGroup.authenticated) {
      user.groups.append(KnownGroup.authenticated)
    }
    return user
  }

  private func attributes(_ group: String, _ resource: String, _ name: String) -> RequestAttributes {
    RequestAttributes(
      user: request.user, verb: isNarrow ? "impersonate:\(mode.rawValue)" : "impersonate", group: group,
      version: "v1", resource: resource, name: name)
  }

  private func require(_ attributes: RequestAttributes) async throws(APIStatus) {
    let decision: Decision
    do {
      decision = try await authorizer.authorize(attributes)
    } catch {
      decision = .deny(error.message)
    }
    switch decision {
    case .allow: return
    case .deny(let reason), .noOpinion(let reason): throw .forbidden(attributes, reason: reason)
    }
  }

  private func checkName(_ user: inout UserInfo) async throws(APIStatus) {
    var question = attributes(isNarrow ? Self.group : "", "users", user.name)
    if isNarrow, let node = Impersonation.node(user.name) {
      question.resource = "nodes"
      // Whoever may act as its own node may do so on each.
      question.name = mode == .associatedNode ? "*" : node
      user.groups = [KnownGroup.nodes]
    } else if let account = ServiceAccountName(userName: user.name) {
      question.resource = "serviceaccounts"
      question.namespace = account.namespace
      question.name = account.name
      if user.groups.isEmpty { user.groups = account.groups }
    }
    try await require(question)
  }

  private func checkGroups(_ groups: [String]) async throws(APIStatus) {
    var question = attributes(isNarrow ? Self.group : "", "groups", "")
    if isNarrow, groups.has("") {
      throw .forbidden(question, reason: "impersonating the empty string group is not allowed")
    }
    if isNarrow, groups.has(KnownGroup.masters) {
      question.name = KnownGroup.masters
      throw .forbidden(question, reason: "impersonating the system:masters group is not allowed")
    }
    for group in groups {
      question.name = group
      try await require(question)
    }
  }

  private func checkExtra(_ extra: [String: [String]]) async throws(APIStatus) {
    var question = attributes(Self.group, "userextras", "")
    for (key, values) in extra.sorted(by: { $0.key < $1.key }) {
      if isNarrow, let why = Self.fault(key, values) { throw .forbidden(question, reason: why) }
      question.subresource = key
      for value in values {
        question.name = value
        try await require(question)
      }
      question.subresource = ""
      question.name = ""
    }
  }

  /// What the narrow ways don't take as extra information, though the old one does.
  private static func fault(_ key: String, _ values: [String]) -> String? {
    if key.isEmpty { return "impersonating the empty string key in extra is not allowed" }
    let parts = key.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    if parts.count != 2 || parts[1].isEmpty || !NameRules.dnsSubdomain(parts[0]).isEmpty {
      return "impersonating an invalid key in extra is not allowed: extra.key: Invalid value: "
        + "\(goQuoted(key)): must be a domain-prefixed path (such as \"acme.io/foo\")"
    }
    if values.has("") { return "impersonating the empty string value in extra is not allowed" }
    return nil
  }
}
