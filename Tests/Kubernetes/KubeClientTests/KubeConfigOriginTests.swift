import Foundation
import Host
import Testing

@testable import KubeClient

@Suite final class KubeConfigOriginTests {
  private let file = NSTemporaryDirectory() + "tern-kubeconfig-" + UUID().uuidString

  deinit { unlink(file) }

  @discardableResult
  private func write(_ byte: UInt8, user: String = "user") throws -> KubeConfig {
    let config = KubeConfig(
      server: ServerAddress(host: "127.0.0.1", port: 1), trust: .caBundle(.bytes([byte])),
      identity: .init(certificate: .bytes([byte]), key: .bytes([byte])))
    try SmallFile.replace(file, with: config.fileContents(user: user))
    return config
  }

  @Test func `embedded certificates follow their file, unless the program has replaced them`() throws {
    try write(1)
    let loaded = try KubeConfig.load(path: file)
    var anonymous = loaded
    anonymous.identity = nil

    let renewed = try write(2)

    #expect(try loaded.reloaded().identity == renewed.identity)
    #expect(try anonymous.reloaded().trust == renewed.trust)
    #expect(try anonymous.reloaded().identity == nil)
  }

  @Test(arguments: [true, false])
  func `the servers follow their file, unless the program has chosen others or they lack TLS`(isSecure: Bool)
    throws
  {
    var changed = try write(1)
    let loaded = try KubeConfig.load(path: file)
    var chosen = loaded
    chosen.servers = [ServerAddress(host: "127.0.0.1", port: 3)]

    changed.servers.append(ServerAddress(host: "127.0.0.1", port: 2, isSecure: isSecure))
    try SmallFile.replace(file, with: changed.fileContents(user: "user"))

    #expect(try loaded.reloaded().servers == (isSecure ? changed : loaded).servers)
    #expect(try chosen.reloaded().servers == chosen.servers)
  }

  @Test(arguments: [true, false])
  func `a list of only new servers is followed if the CA is the same`(isSameCA: Bool) throws {
    try write(1)
    let loaded = try KubeConfig.load(path: file)

    var changed = try write(isSameCA ? 1 : 2)
    changed.servers = [ServerAddress(host: "127.0.0.1", port: 2)]
    try SmallFile.replace(file, with: changed.fileContents(user: "user"))

    #expect(try loaded.reloaded().servers == (isSameCA ? changed : loaded).servers)
  }

  @Test func `the certificates of another context are not taken`() throws {
    try write(1)
    let loaded = try KubeConfig.load(path: file)

    try write(2, user: "other")

    #expect(throws: KubeConfigError.self) { try loaded.reloaded() }
  }
}
