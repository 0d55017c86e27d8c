package import KubeObject

/// Who a request wants to be taken for, by its headers `Impersonate-User`, `-Group`, `-Uid` and `-Extra-…`.
package struct Impersonation: Sendable {
  /// As the headers have it, with nothing added.
  package let wanted: UserInfo

  /// nil where no header asks for it. Throws 400 for headers that don't name a user.
  package init?(headers: some Sequence<(name: String, value: String)>) throws(APIStatus) {
    var wanted = UserInfo(name: "")
    var asks = false
    for (name, value) in headers {
      guard let what = name.lowercased().after("impersonate-") else { continue }
      switch what {
      case "user":
        if wanted.name.isEmpty { wanted.name = value }
      case "uid":
        if wanted.uid.isEmpty { wanted.uid = value }
        asks = asks || !value.isEmpty
      case "group":
        wanted.groups.append(value)
        asks = true
      default:
        guard let key = what.after("extra-") else { continue }
        wanted.extra[Self.unescaped(key), default: []].append(value)
        asks = true
      }
    }
    guard !wanted.name.isEmpty else {
      guard asks else { return nil }
      throw .badRequest("requested \(Self.goText(wanted)) without impersonating a user name")
    }
    self.wanted = wanted
  }

  /// Percent-encoded bytes decoded; a text that isn't well encoded stays as it is.
  static func unescaped(_ text: String) -> String {
    guard text.utf8.contains(UInt8(ascii: "%")) else { return text }
    var bytes: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        bytes.append(byte)
        continue
      }
      let digits = rest.prefix(2)
      guard digits.count == 2, digits.allSatisfy({ Character(Unicode.Scalar($0)).isHexDigit }),
        let value = UInt8(String(decoding: digits, as: UTF8.self), radix: 16)
      else { return text }
      bytes.append(value)
      rest = rest.dropFirst(2)
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// As Go's `%#v` shows a user.
  private static func goText(_ user: UserInfo) -> String {
    func list(_ texts: [String]) -> String {
      "[]string" + (texts.isEmpty ? "(nil)" : "{" + texts.map { goQuoted($0) }.joined(separator: ", ") + "}")
    }
    let extra = user.extra.sorted { $0.key < $1.key }.map { "\(goQuoted($0.key)):\(list($0.value))" }
    let map = extra.isEmpty ? "(nil)" : "{" + extra.joined(separator: ", ") + "}"
    return "&user.DefaultInfo{Name:\(goQuoted(user.name)), UID:\(goQuoted(user.uid)), "
      + "Groups:\(list(user.groups)), Extra:map[string][]string\(map)}"
  }

  /// Who the request is from then on. Throws 403 where the requester may not act as that user.
  ///
  /// Each way of impersonating is tried in turn, the narrow ones (KEP-5284) before the old one, which allows
  /// everything that the user may do. The first refusal is what the client hears.
  ///
  /// - request: the attributes of the request itself, with who really sends it.
  package func user(
    for request: RequestAttributes, by authorizer: any Authorizer
  ) async throws(APIStatus) -> UserInfo {
    var refusal: APIStatus?
    for mode in Mode.allCases where fits(mode, request.user) {
      do {
        return try await ImpersonationCheck(mode: mode, request: request, authorizer: authorizer).user(wanted)
      } catch {
        if refusal == nil { refusal = error }
      }
    }
    throw refusal ?? .internalError("all impersonation modes failed")
  }

  /// Ways of impersonating; the narrow ones are named as in the verbs that grant them.
  enum Mode: String, CaseIterable {
    /// A service account acts as the node that its pod runs on.
    case associatedNode = "associated-node"
    case arbitraryNode = "arbitrary-node"
    case serviceAccount = "serviceaccount"
    /// Who is neither a node nor a service account.
    case userInfo = "user-info"
    case legacy = ""
  }

  private func fits(_ mode: Mode, _ requester: UserInfo) -> Bool {
    let isNameOnly = wanted.uid.isEmpty && wanted.groups.isEmpty && wanted.extra.isEmpty
    let node = Self.node(wanted.name)
    let isAccount = ServiceAccountName(userName: wanted.name) != nil
    switch mode {
    case .associatedNode:
      guard isNameOnly, let node, ServiceAccountName(userName: requester.name) != nil,
        let own = requester.extra[KnownExtra.nodeName], own.count == 1
      else { return false }
      return exactly(own[0], node)
    case .arbitraryNode: return isNameOnly && node != nil
    case .serviceAccount: return isNameOnly && isAccount
    case .userInfo: return node == nil && !isAccount
    case .legacy: return true
    }
  }

  /// The node that a user name stands for.
  static func node(_ userName: String) -> String? {
    guard let name = userName.after("system:node:"), NameRules.dnsSubdomain(name).isEmpty else { return nil }
    return name
  }
}
