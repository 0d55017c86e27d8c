internal import KubeObject

/// Roles and bindings, found by whom they are bound to: a decision looks at no others.
struct RBACIndex: Sendable {
  /// Of a role or binding. The namespace is empty for those of the cluster.
  struct Key: Hashable, Sendable {
    let namespace: ExactText
    let name: ExactText
  }

  /// Who is bound, in the binding's namespace. Service accounts are bound by their user names.
  struct Subject: Hashable, Sendable {
    let namespace: ExactText
    let isGroup: Bool
    let name: ExactText
  }

  /// What a binding object says.
  struct BindingContent: Sendable {
    let role: Key
    let subjects: [(subject: Subject, isAccount: Bool)]

    init(_ object: JSONValue, namespace: String) {
      let isOfCluster = object.string(at: "roleRef", "kind") == "ClusterRole"
      role = Key(
        namespace: ExactText(isOfCluster ? "" : namespace),
        name: ExactText(object.string(at: "roleRef", "name")))
      let scope = ExactText(namespace)
      subjects = object.array(at: "subjects").compactMap { subject in
        let name = subject.string(at: "name")
        switch subject.string(at: "kind") {
        case "User": return (Subject(namespace: scope, isGroup: false, name: ExactText(name)), false)
        case "Group": return (Subject(namespace: scope, isGroup: true, name: ExactText(name)), false)
        case "ServiceAccount":
          let own = subject.string(at: "namespace")
          let account = ServiceAccountName(namespace: own.isEmpty ? namespace : own, name: name)
          guard !account.namespace.isEmpty else { return nil }
          return (Subject(namespace: scope, isGroup: false, name: ExactText(account.userName)), true)
        default: return nil
        }
      }
    }
  }

  private final class Role: Sendable {
    let rules: [PolicyRule]
    /// The same, ready for decisions.
    let set: RuleSet

    init(_ rules: [PolicyRule]) { (self.rules, set) = (rules, RuleSet(rules)) }
  }

  private final class Binding: Sendable {
    let key: Key
    let content: BindingContent
    /// That of the first subject. Wording a reason takes longer than deciding, and most bindings have one subject.
    let firstReason: String

    init(_ key: Key, _ content: BindingContent) {
      self.key = key
      self.content = content
      firstReason =
        content.subjects.first.map { RBACIndex.reason(key, content.role, $0.subject, $0.isAccount) } ?? ""
    }
  }

  private struct Grant {
    let binding: Binding
    let isAccount: Bool
    let isFirst: Bool
  }

  private var roles: [Key: Role] = [:]
  private var bindings: [Key: Binding] = [:]
  private var grants: [Subject: [Grant]] = [:]

  mutating func setRole(_ key: Key, _ rules: [PolicyRule]?) { roles[key] = rules.map(Role.init) }

  mutating func setBinding(_ key: Key, _ content: BindingContent?) {
    if let old = bindings.removeValue(forKey: key) { remove(old) }
    guard let content else { return }
    let binding = Binding(key, content)
    bindings[key] = binding
    for (index, (subject, isAccount)) in content.subjects.enumerated() {
      grants[subject, default: []].append(Grant(binding: binding, isAccount: isAccount, isFirst: index == 0))
    }
  }

  private mutating func remove(_ binding: Binding) {
    for (subject, _) in binding.content.subjects {
      grants[subject]?.removeAll { $0.binding === binding }
      if grants[subject]?.isEmpty == true { grants[subject] = nil }
    }
  }

  /// Calls `body` with what is bound to the user, first for the whole cluster; ends when that returns true.
  private func visit(_ user: UserInfo, _ namespace: String, _ body: (Grant, Subject) -> Bool) {
    var scope = ExactText("")
    while true {
      let own = Subject(namespace: scope, isGroup: false, name: ExactText(user.name))
      for grant in grants[own] ?? [] where body(grant, own) { return }
      for group in user.groups {
        let subject = Subject(namespace: scope, isGroup: true, name: ExactText(group))
        for grant in grants[subject] ?? [] where body(grant, subject) { return }
      }
      guard scope.text.isEmpty, !namespace.isEmpty else { return }
      scope = ExactText(namespace)
    }
  }

  func decide(_ question: RuleQuestion, _ user: UserInfo, _ namespace: String) -> Decision {
    var allowed: String?
    var missing: [String] = []
    visit(user, namespace) { grant, subject in
      guard let rules = roles[grant.binding.content.role]?.set else {
        missing.append(Self.missing(grant.binding.content.role))
        return false
      }
      guard rules.allows(question) else { return false }
      let binding = grant.binding
      allowed =
        grant.isFirst
        ? binding.firstReason : Self.reason(binding.key, binding.content.role, subject, grant.isAccount)
      return true
    }
    if let allowed { return .allow(allowed) }
    return .noOpinion(missing.isEmpty ? "" : "RBAC: " + aggregated(missing))
  }

  func rules(of user: UserInfo, in namespace: String) -> (rules: [PolicyRule], missing: [String]) {
    var rules: [PolicyRule] = []
    var missing: [String] = []
    var known: Set<ObjectIdentifier> = []
    visit(user, namespace) { grant, _ in
      guard known.insert(ObjectIdentifier(grant.binding)).inserted else { return false }
      if let own = roles[grant.binding.content.role]?.rules {
        rules += own
      } else {
        missing.append(Self.missing(grant.binding.content.role))
      }
      return false
    }
    return (rules, missing)
  }

  private static func missing(_ role: Key) -> String {
    let kind = role.namespace.text.isEmpty ? "clusterrole" : "role"
    return "\(kind).rbac.authorization.k8s.io \"\(role.name)\" not found"
  }

  /// Which binding it is that allows, in upstream's words; logs of audits have them, and answers to reviews.
  private static func reason(_ key: Key, _ role: Key, _ subject: Subject, _ isAccount: Bool) -> String {
    let isOfCluster = key.namespace.text.isEmpty
    var reason = ""
    reason.reserveCapacity(200)
    reason += isOfCluster ? "RBAC: allowed by ClusterRoleBinding \"" : "RBAC: allowed by RoleBinding \""
    reason += key.name.text
    if !isOfCluster { reason += "/" + key.namespace.text }
    reason += role.namespace.text.isEmpty ? "\" of ClusterRole \"" : "\" of Role \""
    reason += role.name.text
    if isAccount, let account = ServiceAccountName(userName: subject.name.text) {
      reason += "\" to ServiceAccount \"" + account.name + "/" + account.namespace + "\""
    } else {
      reason += (subject.isGroup ? "\" to Group \"" : "\" to User \"") + subject.name.text + "\""
    }
    return reason
  }
}
