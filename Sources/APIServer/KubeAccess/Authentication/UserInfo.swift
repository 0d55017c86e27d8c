package import KubeObject

/// Who asks, as an authenticator found out.
package struct UserInfo: Sendable, Equatable {
  package var name: String
  package var uid: String
  package var groups: [String]
  package var extra: [String: [String]]

  package init(name: String, uid: String = "", groups: [String] = [], extra: [String: [String]] = [:]) {
    self.name = name
    self.uid = uid
    self.groups = groups
    self.extra = extra
  }

  package static let anonymous = UserInfo(name: "system:anonymous", groups: [KnownGroup.unauthenticated])
}

/// Groups that the server itself gives or heeds.
package enum KnownGroup {
  package static let authenticated = "system:authenticated"
  package static let unauthenticated = "system:unauthenticated"
  /// Whose members may do everything, whatever the roles say.
  package static let masters = "system:masters"
  package static let nodes = "system:nodes"
}

/// Names under which a user's extra information says where its credential is from.
package enum KnownExtra {
  package static let credential = "authentication.kubernetes.io/credential-id"
  package static let podName = "authentication.kubernetes.io/pod-name"
  package static let podUID = "authentication.kubernetes.io/pod-uid"
  package static let nodeName = "authentication.kubernetes.io/node-name"
  package static let nodeUID = "authentication.kubernetes.io/node-uid"
}

extension UserInfo {
  /// Reads a user from a review, whose kinds differ in the key of the name.
  package init(_ json: JSONValue, nameKey: String) {
    self.init(name: json.string(at: nameKey), uid: json.string(at: "uid"), groups: json.strings(at: "groups"))
    for (key, values) in json["extra"]?.object ?? JSONObject() {
      extra[key] = (values.array ?? []).compactMap(\.string)
    }
  }

  package func isMember(of group: String) -> Bool { groups.has(group) }

  /// Which node a kubelet speaks for; nil for who is no node. Empty where the name leaves it open.
  package var nodeName: String? {
    guard let node = name.after("system:node:"), isMember(of: KnownGroup.nodes) else { return nil }
    return node
  }

  /// As `UserInfo` of authentication.k8s.io.
  package var json: JSONValue {
    var user: JSONValue = [:]
    user.setUnlessEmpty("username", name)
    user.setUnlessEmpty("uid", uid)
    user.setUnlessEmpty("groups", groups)
    if !extra.isEmpty {
      var members = JSONObject()
      for (key, values) in extra.sorted(by: { ExactText($0.key) < ExactText($1.key) }) {
        members[key] = .strings(values)
      }
      user["extra"] = .object(members)
    }
    return user
  }

  /// Who was let in by a credential is a member of `system:authenticated`, unless it is nobody in particular.
  var asAuthenticated: UserInfo {
    guard !isMember(of: KnownGroup.authenticated), !isMember(of: KnownGroup.unauthenticated),
      !exactly(name, Self.anonymous.name)
    else { return self }
    var user = self
    user.groups.append(KnownGroup.authenticated)
    return user
  }
}

/// A service account, and who it is as a user.
package struct ServiceAccountName: Sendable, Equatable {
  package let namespace: String
  package let name: String

  package init(namespace: String, name: String) {
    self.namespace = namespace
    self.name = name
  }

  /// nil for a user that is no service account.
  package init?(userName: String) {
    guard let rest = userName.after("system:serviceaccount:") else { return nil }
    let parts = rest.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard parts.count == 2, NameRules.dnsLabel(parts[0]).isEmpty, NameRules.dnsSubdomain(parts[1]).isEmpty
    else { return nil }
    self.init(namespace: parts[0], name: parts[1])
  }

  package var userName: String { "system:serviceaccount:\(namespace):\(name)" }
  package var groups: [String] { ["system:serviceaccounts", "system:serviceaccounts:\(namespace)"] }
}
