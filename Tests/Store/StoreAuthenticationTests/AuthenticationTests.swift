import PKI
import StoreAuthentication
import StoreAuthorization
import Synchronization
import Testing

private func secret(_ text: String) -> Secret { Secret(Array(text.utf8)) }

struct BcryptTests {
  private let bcrypt = Bcrypt(cost: 4)

  @Test("a hash matches only its password, whether Go or libxcrypt made it")
  func verification() throws {
    let long = String(repeating: "x", count: 72)
    let fromGo = secret("$2a$10$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcga")
    let (short, empty, full) = try (
      bcrypt.hash(secret("pä")), bcrypt.hash(secret("")), bcrypt.hash(secret(long))
    )
    let table: [(String, Secret, Bool)] = [
      ("allmine", fromGo, true), ("pä", short, true), ("pa", short, false), ("pä\0more", short, false),
      ("", empty, true), ("\0", empty, false), (long + "y", full, true),
      (String(long.dropLast()), full, false),
      ("", secret(""), false), ("", secret("*0"), false), ("", secret("$2a$99$" + long.prefix(53)), false),
    ]
    for (row, (password, hash, matches)) in table.enumerated() {
      #expect(bcrypt.verify(secret(password), against: hash) == matches, "row \(row)")
    }
    #expect(try bcrypt.hash(secret("pä")) != short && Bcrypt.cost(of: short) == 4)
  }

  @Test("a password of which only a part would count cannot be set")
  func refusals() {
    #expect(throws: PasswordError.tooLong) { try bcrypt.hash(Secret([UInt8](repeating: 1, count: 73))) }
    #expect(throws: PasswordError.containsNUL) { try bcrypt.hash(secret("a\0b")) }
  }
}

/// The replicated state and the clock that the members of a cluster share.
private final class Cluster: Sendable {
  let time = Atomic<Int64>(1_000_000)
  let state = Mutex(AuthState(isEnabled: true, revision: 7, users: [:], roles: [:]))

  func member(jwt: JWTKey? = nil) -> StoreAuthenticator {
    var options = StoreAuthenticator.Options()
    options.jwt = jwt
    options.now = { self.time.load(ordering: .relaxed) }
    return StoreAuthenticator(options)
  }

  func wait(_ seconds: Int64) { time.add(seconds, ordering: .relaxed) }

  func login(at member: StoreAuthenticator) throws -> String {
    switch member.issueToken(for: "a\"n", revision: 7, in: state.withLock { $0 }) {
    case .token(let token): return token
    case .verifiesOnly: return "none"
    case .needsKey(let key):
      try state.withLock { try $0.apply(.addTokenKey(key), by: .system) }
      return try login(at: member)
    }
  }

  func accepts(_ token: String, at member: StoreAuthenticator) -> Bool {
    member.caller(for: .token(token), in: state.withLock { $0 }) == .user("a\"n", revision: 7)
  }
}

struct TokenTests {
  private let cluster = Cluster()

  @Test("a simple token is valid on every member, and use extends its life there")
  func simpleExpiry() throws {
    let (used, idle) = (cluster.member(), cluster.member())
    let token = try cluster.login(at: idle)
    var accepted: [Bool] = []
    for (seconds, member): (Int64, StoreAuthenticator) in [
      (300, used), (300, used), (0, idle), (301, used), (0, used),
    ] {
      cluster.wait(seconds)
      accepted.append(cluster.accepts(token, at: member))
    }
    #expect(accepted == [true, true, false, false, false])
  }

  @Test("a token is refused if any character changes, in another cluster, and after a restore")
  func forgery() throws {
    let token = try cluster.login(at: cluster.member())
    let changed = token.indices.dropLast().map {
      token[..<$0] + (token[$0] == "Q" ? "g" : "Q") + token[$0...].dropFirst()
    }
    #expect(!changed.contains { cluster.accepts(String($0), at: cluster.member()) })

    let other = Cluster()
    #expect(!cluster.accepts(try other.login(at: other.member()), at: cluster.member()))

    cluster.state.withLock { $0.removeTokenKeys() }
    _ = try cluster.login(at: cluster.member())
    #expect(!cluster.accepts(token, at: cluster.member()))
  }

  @Test("a token that a member has seen ends when a downgrade starts the keys and revisions afresh")
  func downgrade() throws {
    let member = cluster.member()
    let token = try cluster.login(at: member)
    #expect(cluster.accepts(token, at: member))

    cluster.state.withLock { $0 = AuthState(isEnabled: true, revision: 7, users: [:], roles: [:]) }
    #expect(!cluster.accepts(token, at: member))
    _ = try cluster.login(at: member)
    #expect(!cluster.accepts(token, at: member))
  }

  @Test("a token that is in use outlives its key")
  func longUse() throws {
    let member = cluster.member()
    let token = try cluster.login(at: member)
    var refusals = 0
    for _ in 0..<30 {
      cluster.wait(300)
      _ = try cluster.login(at: member)
      if !cluster.accepts(token, at: member) { refusals += 1 }
    }
    #expect(refusals == 0 && cluster.state.withLock { $0.tokenKeys[0].number } == 2)
  }

  @Test("keys are replaced without ending tokens, and an old key signs nothing that is accepted")
  func rotation() throws {
    let member = cluster.member()
    _ = try cluster.login(at: member)
    let first = cluster.state.withLock { $0.tokenKeys[0] }
    cluster.wait(3600)
    let last = try cluster.login(at: member)
    cluster.wait(1)
    let next = try cluster.login(at: member)
    #expect(cluster.state.withLock { $0.tokenKeys.count } == 2)
    #expect(cluster.accepts(last, at: cluster.member()) && cluster.accepts(next, at: cluster.member()))

    // A copy of the cluster, as from a backup, whose holder dates the old key forward.
    let copy = Cluster()
    copy.wait(3601)
    let redated = TokenKey(number: 1, createdAt: first.createdAt + 3601, secret: first.secret)
    try copy.state.withLock { try $0.apply(.addTokenKey(redated), by: .system) }
    #expect(!cluster.accepts(try copy.login(at: copy.member()), at: member))
  }

  @Test("a JSON Web Token needs the right key, and expires even while it is used")
  func jwt() throws {
    let key = try PrivateKey.generateP256()
    func member(private: PrivateKey?, public: PublicKey?) throws -> StoreAuthenticator {
      let files = [`private`?.pem, `public`?.pem].map { $0.map { Array($0.utf8) } }
      return cluster.member(jwt: try JWTKey(method: "ES256", privateKey: files[0], publicKey: files[1]))
    }
    let verifier = try member(private: nil, public: key.publicKey)
    let token = try cluster.login(at: member(private: key, public: nil))
    #expect(try cluster.login(at: verifier) == "none")
    #expect(try !cluster.accepts(token, at: member(private: PrivateKey.generateP256(), public: nil)))
    cluster.wait(300)
    #expect(cluster.accepts(token, at: verifier))
    cluster.wait(1)
    #expect(!cluster.accepts(token, at: verifier))
  }

  @Test("the claims of another issuer are checked")
  func claims() throws {
    let key = try JWTKey(method: "HS256", privateKey: SecureRandom.bytes(32), publicKey: nil)
    let table = [
      (#""revision":7"#, true), (#""revision":7,"exp":1e300"#, true), (#""revision":7,"exp":1000000"#, false),
      (#""revision":7,"exp":"never""#, false), (#""revision":7,"nbf":1000001"#, false),
      (#""revision":-7"#, false),
      (#""exp":2000000"#, false),
    ]
    for (claims, isValid) in table {
      let token = try key.sign(claims: Array(#"{"username":"a\"n",\#(claims)}"#.utf8))
      #expect(cluster.accepts(token, at: cluster.member(jwt: key)) == isValid, "\(claims)")
    }
  }

  @Test("a common name counts only where that is configured")
  func commonName() {
    var options = StoreAuthenticator.Options()
    options.acceptsCommonNames = true
    let callers = [cluster.member(), StoreAuthenticator(options)].map { member in
      member.caller(for: .commonName("ann"), in: cluster.state.withLock { $0 })
    }
    #expect(callers == [.anonymous, .certificate("ann")])
  }
}

struct LoginThrottleTests {
  @Test("after many failures one source's attempts are spaced out, until one succeeds")
  func spacing() {
    var throttle = LoginThrottle()
    let (guesser, other) = (
      LoginThrottle.Source(host: "a", user: .root), LoginThrottle.Source(host: "b", user: .root)
    )
    for _ in 0..<LoginThrottle.freeFailures { _ = throttle.recordFailure(of: guesser) }

    var delays = [guesser, guesser, guesser, guesser, other].map {
      throttle.delay(for: $0, now: .seconds(9), limit: .seconds(2))
    }
    throttle.recordSuccess(of: guesser)
    delays.append(throttle.delay(for: guesser, now: .seconds(9), limit: .zero))

    #expect(delays == [.zero, .seconds(1), .seconds(2), nil, .zero, .zero])
  }
}
