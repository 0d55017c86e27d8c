import Bytes
import StoreAuthorization
import Testing

private func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }

private func permission(_ kind: Permission.Kind, _ key: String, _ end: String = "") -> Permission {
  Permission(kind, key: bytes(key), end: bytes(end))
}

private func failure(_ body: () throws(AuthError) -> Void) -> AuthError? {
  do { try body() } catch { return error }
  return nil
}

private let password = Secret(bytes("hash"))

private func tokenKey(_ number: UInt64) -> TokenKey {
  TokenKey(number: number, createdAt: 5, secret: password)
}

/// Authentication is enabled, and `ann` has the role `app` with these permissions.
private func enabledState(_ permissions: [Permission] = []) throws -> AuthState {
  var state = AuthState()
  let commands: [AuthCommand] = [
    .addUser(.root, password: password), .grantRole(user: .root, role: .root),
    .addUser("ann", password: password),
    .addRole("app"), .grantRole(user: "ann", role: "app"), .enable,
  ]
  for command in commands + permissions.map({ .grantPermission(role: "app", $0) }) {
    try state.apply(command, by: .system)
  }
  return state
}

struct AuthStateTests {
  /// Each command, with its error and the revision after it.
  static let history: [(AuthCommand, AuthError?, UInt64)] = [
    (.disable, nil, 1),
    (.enable, .rootUserMissing, 1),
    (.addTokenKey(tokenKey(1)), .notEnabled, 1),
    (.addUser("", password: password), .userEmpty, 1),
    (.addUser(.root, password: password), nil, 2),
    (.addUser(.root, password: nil), .userExists, 2),
    (.enable, .rootRoleMissing, 2),
    (.grantRole(user: .root, role: .root), nil, 3),
    (.grantRole(user: .root, role: .root), nil, 3),
    (.grantRole(user: .root, role: "app"), .roleNotFound, 3),
    (.grantRole(user: "ann", role: "app"), .userNotFound, 3),
    (.enable, nil, 3),
    (.addTokenKey(tokenKey(1)), nil, 3),
    (.deleteUser(.root), .invalidManagement, 3),
    (.revokeRole(user: .root, role: .root), .invalidManagement, 3),
    (.deleteRole(.root), .invalidManagement, 3),
    (.addRole(""), .roleEmpty, 3),
    (.addRole("app"), nil, 4),
    (.addRole("app"), .roleExists, 4),
    (.grantPermission(role: "app", permission(.read, "")), .invalidManagement, 4),
    (.grantPermission(role: "app", permission(.read, "b", "b")), .invalidManagement, 4),
    (.grantPermission(role: "web", permission(.read, "a")), .roleNotFound, 4),
    (.grantPermission(role: "app", permission(.init(rawValue: -7), "a", "c")), nil, 5),
    (.revokePermission(role: "app", key: bytes("a"), end: []), .permissionNotGranted, 5),
    (.revokePermission(role: "app", key: bytes("a"), end: bytes("c")), nil, 6),
    (.addUser("\u{e9}", password: nil), nil, 7),
    (.addUser("e\u{301}", password: password), nil, 8),
    (.changePassword("ann", password: password), .userNotFound, 8),
    (.changePassword("\u{e9}", password: password), nil, 9),
    (.grantRole(user: "\u{e9}", role: "app"), nil, 10),
    (.deleteRole("app"), nil, 11),
    (.revokeRole(user: "\u{e9}", role: "app"), .roleNotGranted, 11),
    (.addRole(AuthName(bytes: [UInt8](repeating: 1, count: AuthState.maxEncodedBytes))), .tooLarge, 11),
    (.disable, nil, 12),
    (.deleteUser(.root), nil, 13),
  ]

  @Test("commands fail and count revisions as in etcd, and everything survives its encoding")
  func commands() throws {
    var state = AuthState()
    for (step, (command, error, revision)) in Self.history.enumerated() {
      let before = state
      let actual = failure { () throws(AuthError) in try state.apply(command, by: .system) }
      #expect(
        actual == error && state.revision == revision && (error == nil || state == before), "step \(step)")

      var writer = ByteWriter()
      command.encode(to: &writer)
      var reader = ByteReader(writer.bytes)
      let survives = try AuthCommand(from: &reader) == command && AuthState(decoding: state.encoded) == state
      #expect(survives, "step \(step)")
    }
    #expect(state.users["\u{e9}"]?.password == nil && state.tokenKeys.isEmpty)
  }

  @Test("no truncated state decodes")
  func truncation() throws {
    let encoded = try enabledState([permission(.read, "a", "b")]).encoded
    #expect(encoded.indices.allSatisfy { (try? AuthState(decoding: Array(encoded[..<$0]))) == nil })
  }

  @Test("a range is permitted exactly if each of its keys is")
  func ranges() throws {
    // Between two neighbors in this list there are other keys, except after a key that is followed by itself and 0.
    let bounds = ["a", "a\0", "b", "b\0", "c", "c\0", "d", "d\0"]
    var random = SplitMix64(seed: 1)
    func range() -> (key: String, end: String, members: Range<Int>) {
      let start = random.below(4) * 2
      let end = start + 1 + random.below(bounds.count - start)
      let text = end == bounds.count ? "\0" : end == start + 1 && random.chance(0.5) ? "" : bounds[end]
      return (bounds[start], text, start..<end)
    }
    for _ in 0..<300 {
      let grants = (0..<random.below(5)).map { _ in (range: range(), kind: Int32(random.below(4))) }
      let permissions = grants.map { permission(.init(rawValue: $0.kind), $0.range.key, $0.range.end) }
      let state = AuthState(
        isEnabled: true, revision: 1, users: ["ann": .init(password: nil, roles: ["app"])],
        roles: ["app": permissions])
      for (access, kinds) in [(KeyAccess.read, [0, 2]), (.write, [1, 2])] {
        let asked = range()
        let expected = asked.members.allSatisfy { member in
          grants.contains { kinds.contains(Int($0.kind)) && $0.range.members.contains(member) }
        }
        let actual: Void? = try? state.check(
          .certificate("ann"), access, key: bytes(asked.key), end: bytes(asked.end))
        #expect((actual != nil) == expected, "\(access) \(asked) with \(permissions)")
      }
    }
  }

  @Test("granting a range again replaces the earlier grant")
  func replacement() throws {
    let state = try enabledState([
      permission(.read, "b"), permission(.read, "a", "b"), permission(.readWrite, "a", "c"),
      permission(.read, "a", "c"),
    ])
    #expect(
      state.roles["app"] == [
        permission(.read, "a", "b"), permission(.read, "a", "c"), permission(.read, "b"),
      ])
  }

  @Test("each kind of caller gets its own refusal")
  func callers() throws {
    let state = try enabledState([permission(.read, "a")])
    let table: [(Caller, authenticated: AuthError?, read: AuthError?, admin: AuthError?)] = [
      (.system, nil, nil, nil),
      (.user(.root, revision: state.revision), nil, nil, nil),
      (.certificate(.root), nil, nil, nil),
      (.user("ann", revision: state.revision), nil, nil, .permissionDenied),
      (.certificate("bob"), nil, .permissionDenied, .userNotFound),
      (.user("bob", revision: state.revision), .invalidToken, .invalidToken, .invalidToken),
      (.anonymous, .userEmpty, .userEmpty, .userEmpty),
    ]
    for (caller, authenticated, read, admin) in table {
      var copy = state
      let actual = [
        failure { () throws(AuthError) in try state.checkAuthenticated(caller) },
        failure { () throws(AuthError) in try state.check(caller, .read, key: bytes("a")) },
        failure { () throws(AuthError) in try state.checkAdmin(caller) },
        failure { () throws(AuthError) in try copy.apply(.disable, by: caller) },
      ]
      #expect(actual == [authenticated, read, admin, admin], "\(caller)")
    }
  }

  @Test("a token ends with its password, its user, or a pause of authentication, and with nothing else")
  func tokenLife() throws {
    let table: [([AuthCommand], AuthError?)] = [
      (
        [.addUser("bob", password: nil), .changePassword(.root, password: password), .deleteRole("app")], nil
      ),
      ([.changePassword("ann", password: password)], .invalidToken),
      ([.deleteUser("ann"), .addUser("ann", password: password)], .invalidToken),
      ([.disable, .enable], .invalidToken),
    ]
    for (commands, expected) in table {
      var state = try enabledState()
      let caller = Caller.user("ann", revision: state.revision)
      for command in commands { try state.apply(command, by: .system) }
      #expect(
        failure { () throws(AuthError) in try state.checkAuthenticated(caller) } == expected, "\(commands)")
    }
  }

  @Test("of competing token keys the first counts, and the last two are kept")
  func tokenKeys() throws {
    var state = try enabledState()
    for number: UInt64 in [1, 1, 2, 4, 3, 2] { try state.apply(.addTokenKey(tokenKey(number)), by: .system) }
    #expect(state.tokenKeys.map(\.number) == [2, 3])
  }

  @Test("a description shows no secret")
  func redaction() {
    var text = "\(AuthCommand.addUser("a", password: Secret([201])))"
    dump(TokenKey(number: 1, createdAt: 1, secret: Secret([201])), to: &text)
    #expect(text.firstRange(of: "201") == nil)
  }
}
