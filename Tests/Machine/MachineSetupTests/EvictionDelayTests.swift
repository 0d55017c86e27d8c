import KubeObject
import MachineService
import MachineState
import Testing

@testable import MachineSetup

@Suite struct EvictionDelayTests {
  private let master = ClusterSettings.Master(name: "m1", address: IPAddress("10.0.0.11")!)

  private func words(_ seconds: Int) -> [String] {
    ["not-ready", "unreachable"].map { "--default-\($0)-toleration-seconds=\(seconds)" }
  }

  /// What `tern init` of 0.4.0 has stored.
  private func former(_ seconds: Int = 30) -> SharedFlags {
    var flags = SharedFlags()
    flags[.apiserver] = words(seconds)
    return flags
  }

  @Test func `a new cluster stores only a delay that is asked for`() throws {
    let new = ClusterSettings(name: "c", masters: [])
    var choice = SettingsChoice()
    #expect(try choice.applied(to: new, master: master).flags == SharedFlags())

    choice.evictionDelay = EvictionDelay(.seconds(60))
    let flags = try choice.applied(to: new, master: master).flags

    #expect(flags[.controllerManager] == ["--lost-node-eviction-delay=60s"] && flags[.apiserver] == [])
  }

  @Test func `the former default no longer reaches the API servers, but a chosen delay does`() throws {
    #expect(former().inEffect[.apiserver] == [])
    #expect(former().inEffect[.controllerManager] == ["--extend-former-tolerations=true"])
    #expect(former(120).inEffect == former(120))
    #expect(try SettingsRequest().flags(after: former()) == former())
  }

  @Test func `chosen tolerations of 300 s also hold on a lost node, until they are changed`() throws {
    var request = SettingsRequest()
    request.addedFlags = words(120).compactMap { SettingsRequest.Flag("apiserver:" + $0) }

    let changed = try request.flags(after: former(300))

    #expect(former(300).inEffect[.controllerManager] == ["--lost-node-eviction-delay=350s"])
    #expect(changed.inEffect == former(120))
  }

  @Test(arguments: [10, 600])
  func `only a delay beyond upstream's tolerations sets them, and repeating it changes nothing`(seconds: Int)
    throws
  {
    var request = SettingsRequest()
    request.evictionDelay = EvictionDelay(.seconds(seconds))

    let flags = try request.flags(after: former())

    #expect(flags[.apiserver] == (seconds == 600 ? words(600) : []))
    #expect(
      flags[.controllerManager] == [
        "--extend-former-tolerations=true", "--lost-node-eviction-delay=\(seconds)s",
      ])
    #expect(try request.flags(after: flags) == flags)
  }

  @Test func `the extension is turned off without the former default coming back`() throws {
    var request = SettingsRequest()
    request.evictionDelay = EvictionDelay(.seconds(30))
    request.addedFlags = [
      try #require(SettingsRequest.Flag("controller-manager:--extend-former-tolerations=false"))
    ]

    let flags = try request.flags(after: former()).inEffect

    #expect(flags[.apiserver] == [])
    #expect(
      flags[.controllerManager] == ["--lost-node-eviction-delay=30s", "--extend-former-tolerations=false"])
  }

  @Test func `tolerations of 30 s that the owner sets are in effect`() throws {
    var request = SettingsRequest()
    request.addedFlags = words(30).compactMap { SettingsRequest.Flag("apiserver:" + $0) }

    let flags = try request.flags(after: former()).inEffect

    #expect(
      flags[.apiserver] == words(30) && flags[.controllerManager] == ["--extend-former-tolerations=false"])
  }

  @Test(arguments: [-1000, 1500, 86_401_000])
  func `only whole seconds up to a day are a delay`(milliseconds: Int) {
    #expect(EvictionDelay(.milliseconds(milliseconds)) == nil)
  }
}
