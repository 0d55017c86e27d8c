internal import Host
internal import Logging
internal import NIOCore
internal import PKI
internal import Synchronization

/// A context that is built from `TLSFiles`, and built again when they change, for as long as this object lives.
///
/// Invariants: the context always comes from files that were usable. The key pair, the CAs and the revocation
/// list reload separately, so a broken one does not hold up the others. No tracked connection outlives the
/// revocation of a certificate in its chain.
final class LiveCredentials<Context: Sendable>: Sendable {
  typealias Build = @Sendable (TLSIdentity?, _ cas: [Certificate]?) throws(TLSError) -> Context

  private struct Sources {
    var identity: WatchedFiles<TLSIdentity?>
    var cas: WatchedFiles<[Certificate]?>
    var revoked: WatchedFiles<RevocationList>
    var nextExpiryCheck: Int64 = 0
  }

  private struct State {
    var context: Context
    var revoked: RevocationList
    var expiry: Int64?
    var connections: [ObjectIdentifier: (channel: any Channel, chain: [Certificate])] = [:]
  }

  private let files: TLSFiles
  private let build: Build
  private let logger: Logger?
  /// Held while files are read, which handshakes never wait for.
  private let sources: Mutex<Sources>
  private let state: Mutex<State>

  init(_ files: TLSFiles, logger: Logger?, build: @escaping Build) throws(TLSError) {
    guard (files.certificate == nil) == (files.key == nil) else {
      throw TLSError(
        "\(files.certificate ?? files.key ?? ""): a certificate and its key must be given together")
    }
    self.files = files
    self.build = build
    self.logger = logger
    let read: Sources
    do {
      read = try Self.read(files)
    } catch {
      throw error as? TLSError ?? TLSError("\(error)")
    }
    let context = try build(read.identity.value, read.cas.value)
    state = Mutex(
      State(context: context, revoked: read.revoked.value, expiry: read.identity.value?.chain.first?.notAfter)
    )
    sources = Mutex(read)
    guard files != TLSFiles() else { return }
    Task.detached { [weak self] in
      while self?.poll() != nil { await Task.nextRound(of: .milliseconds(500)) }
    }
  }

  var current: (context: Context, revoked: RevocationList) { state.withLock { ($0.context, $0.revoked) } }

  var certificateExpiry: Int64? { state.withLock { $0.expiry } }

  /// Closes `channel` when a certificate of `chain` is revoked. Returns false if one is revoked already.
  func track(_ channel: any Channel, chain: [Certificate]) -> Bool {
    guard files.crl != nil else { return true }
    let key = ObjectIdentifier(channel)
    let isValid = state.withLock { state in
      state.connections[key] = (channel, chain)
      return !chain.contains(where: state.revoked.contains)
    }
    channel.closeFuture.whenComplete { _ in self.state.withLock { $0.connections[key] = nil } }
    return isValid
  }

  /// A change takes effect with the second poll that sees it.
  func poll() {
    sources.withLock { sources in
      let cas = sources.cas.value
      let isRenewed = reload(&sources.identity) { try rebuild($0, cas) }
      let identity = sources.identity.value
      _ = reload(&sources.cas) { try rebuild(identity, $0) }
      _ = reload(&sources.revoked, apply: revoke)
      let now = Int64(Clocks.realtimeNanoseconds() / 1_000_000_000)
      guard isRenewed || now >= sources.nextExpiryCheck else { return }
      sources.nextExpiryCheck = now + 86400
      warnOfExpiry(identity?.chain.first, in: files.certificate, now: now)
      warnOfExpiry(sources.cas.value?.max { $0.notAfter < $1.notAfter }, in: files.ca, now: now)
    }
  }

  private func reload<Value>(_ watched: inout WatchedFiles<Value>, apply: (Value) throws -> Void) -> Bool {
    let paths = watched.paths
    do {
      guard try watched.poll(apply: apply) else { return false }
      logger?.notice("reloaded TLS files", metadata: ["files": "\(paths.joined(separator: ","))"])
      return true
    } catch {
      logger?.error(
        "cannot reload TLS files, so the previous ones stay in use", metadata: ["error": "\(error)"])
      return false
    }
  }

  private func rebuild(_ identity: TLSIdentity?, _ cas: [Certificate]?) throws(TLSError) {
    let context = try build(identity, cas)
    state.withLock { ($0.context, $0.expiry) = (context, identity?.chain.first?.notAfter) }
  }

  private func revoke(_ list: RevocationList) {
    let connections = state.withLock { state in
      state.revoked = list
      return state.connections
    }
    for (channel, chain) in connections.values {
      guard let revoked = chain.first(where: list.contains) else { continue }
      logger?.warning(
        "closing a connection because \(revoked.summary) is revoked",
        metadata: ["remote": "\(channel.remoteAddress?.ipAddress ?? "")"])
      channel.close(promise: nil)
    }
  }

  private func warnOfExpiry(_ certificate: Certificate?, in file: String?, now: Int64) {
    guard let certificate, let file else { return }
    // Short-lived certificates are renewed late on purpose.
    let period = min(30 * 86400, (certificate.notAfter - certificate.notBefore) / 10)
    let left = certificate.notAfter - now
    guard left < period else { return }
    let when = left > 0 ? "expires within \(left / 86400 + 1) days" : "has expired"
    logger?.warning("the certificate \(file) \(when); replace it, which needs no restart")
  }

  private static func read(_ files: TLSFiles) throws -> Sources {
    let identity = try WatchedFiles<TLSIdentity?>([files.certificate ?? "", files.key ?? ""]) { contents in
      guard let chain = try parse(files.certificate, contents, certificates),
        let key = try parse(files.key, contents, PrivateKey.init(pem:))
      else { return nil }
      guard chain[0].matches(key: key) else {
        throw TLSError("the key \(files.key ?? "") does not match the certificate \(files.certificate ?? "")")
      }
      return TLSIdentity(chain: chain, key: key)
    }
    return Sources(
      identity: identity,
      cas: try WatchedFiles([files.ca ?? ""]) { try parse(files.ca, $0, certificates) },
      revoked: try WatchedFiles([files.crl ?? ""], mayBeMissing: files.crlMayBeMissing) {
        try parse($0.keys.first, $0, RevocationList.init(parsing:)) ?? RevocationList()
      })
  }

  /// A bundle that is cut off in its second certificate must not count as a bundle of one.
  private static func certificates(_ pem: [UInt8]) throws -> [Certificate] {
    let all = try Certificate.all(pem: pem)
    guard all.count == pem.ranges(of: "-----BEGIN CERTIFICATE-----".utf8).count else {
      throw TLSError("a certificate is incomplete")
    }
    return all
  }

  private static func parse<Value>(
    _ path: String?, _ contents: [String: [UInt8]], _ parser: ([UInt8]) throws -> Value
  ) throws(TLSError) -> Value? {
    guard let path else { return nil }
    do {
      return try parser(contents[path] ?? [])
    } catch {
      throw TLSError("\(path): \((error as? TLSError)?.reason ?? "\(error)")")
    }
  }
}
