internal import KubeAccess
package import KubeObject

/// A FlowSchema: which requests belong to a priority level, and how they are divided into flows (KEP-1040).
package struct FlowSchema: Sendable {
  private enum Distinguisher: String {
    case user = "ByUser"
    case namespace = "ByNamespace"
  }

  package let name: String
  let uid: String
  package let levelName: String
  let precedence: Int64
  private let distinguisher: Distinguisher?
  private let rules: [Rule]

  package init(_ object: JSONValue) {
    let spec = object.value(at: "spec")
    name = object.name
    uid = object.uid
    levelName = spec.string(at: "priorityLevelConfiguration", "name")
    precedence = spec.int64(at: "matchingPrecedence")
    distinguisher = Distinguisher(rawValue: spec.string(at: "distinguisherMethod", "type"))
    rules = spec.array(at: "rules").map(Rule.init)
  }

  func matches(_ request: RequestAttributes) -> Bool { rules.contains { $0.matches(request) } }

  /// Requests of this schema with the same distinguisher are one flow.
  func distinguisher(of request: RequestAttributes) -> String {
    switch distinguisher {
    case .user: request.user.name
    case .namespace: request.namespace
    case nil: ""
    }
  }
}

private struct Rule {
  let subjects: [Subject]
  let resources: [ResourceRule]
  let paths: [PathRule]

  init(_ rule: JSONValue) {
    subjects = rule.array(at: "subjects").compactMap(Subject.init)
    resources = rule.array(at: "resourceRules").map(ResourceRule.init)
    paths = rule.array(at: "nonResourceRules").map(PathRule.init)
  }

  func matches(_ request: RequestAttributes) -> Bool {
    guard subjects.contains(where: { $0.matches(request.user) }) else { return false }
    return request.isResource
      ? resources.contains { $0.matches(request) } : paths.contains { $0.matches(request) }
  }
}

private enum Subject {
  case anyone
  case user(String)
  case userPrefix(String)
  case group(String)

  init?(_ subject: JSONValue) {
    switch subject.string(at: "kind") {
    case "User":
      let name = subject.string(at: "user", "name")
      self = name == "*" ? .anyone : .user(name)
    case "Group":
      let name = subject.string(at: "group", "name")
      self = name == "*" ? .anyone : .group(name)
    case "ServiceAccount":
      let name = subject.string(at: "serviceAccount", "name")
      let account = ServiceAccountName(
        namespace: subject.string(at: "serviceAccount", "namespace"), name: name == "*" ? "" : name)
      self = name == "*" ? .userPrefix(account.userName) : .user(account.userName)
    default: return nil
    }
  }

  func matches(_ user: UserInfo) -> Bool {
    switch self {
    case .anyone: true
    case .user(let name): exactly(name, user.name)
    case .userPrefix(let prefix): user.name.utf8.starts(with: prefix.utf8)
    case .group(let name): user.isMember(of: name)
    }
  }
}

/// A list of names, or the wildcard.
private struct Names {
  /// Nil stands for every name.
  private let names: [String]?

  init(_ names: [String]) { self.names = names.contains("*") ? nil : names }

  func contain(_ name: @autoclosure () -> String) -> Bool {
    guard let names else { return true }
    let name = name()
    return names.contains { exactly($0, name) }
  }
}

private struct ResourceRule {
  let verbs: Names
  let groups: Names
  let resources: Names
  let namespaces: Names
  let includesClusterScope: Bool

  init(_ rule: JSONValue) {
    verbs = Names(rule.strings(at: "verbs"))
    groups = Names(rule.strings(at: "apiGroups"))
    resources = Names(rule.strings(at: "resources"))
    namespaces = Names(rule.strings(at: "namespaces"))
    includesClusterScope = rule.bool(at: "clusterScope")
  }

  func matches(_ request: RequestAttributes) -> Bool {
    guard verbs.contain(request.verb), groups.contain(request.group),
      resources.contain(
        request.subresource.isEmpty ? request.resource : "\(request.resource)/\(request.subresource)")
    else { return false }
    return request.namespace.isEmpty ? includesClusterScope : namespaces.contain(request.namespace)
  }
}

private struct PathRule {
  let verbs: Names
  let paths: Names
  /// As in kube-apiserver, `/healthz` also covers `/healthz/etcd`, with or without a wildcard.
  let directories: [[UInt8]]

  init(_ rule: JSONValue) {
    let urls = rule.strings(at: "nonResourceURLs")
    verbs = Names(rule.strings(at: "verbs"))
    paths = Names(urls)
    directories = urls.map { url in
      var bytes = Array(url.utf8)
      if bytes.last == UInt8(ascii: "*") { bytes.removeLast() }
      if bytes.last != UInt8(ascii: "/") { bytes.append(UInt8(ascii: "/")) }
      return bytes
    }
  }

  func matches(_ request: RequestAttributes) -> Bool {
    verbs.contain(request.verb)
      && (paths.contain(request.path) || directories.contains { request.path.utf8.starts(with: $0) })
  }
}
