import KubeObject
import MachineState
import Testing

@testable import MachineSetup

@Suite struct EvictionDelayTests {
  private let master = ClusterSettings.Master(name: "m1", address: IPAddress("10.0.0.11")!)

  private func words(_ seconds: Int) -> [String] {
    ["not-ready", "unreachable"].map { "--default-\($0)-toleration-seconds=\(seconds)" }
  }

  @Test func `a new cluster gets 30 s, and a restored one only what is asked for`() throws {
    let (new, old) = (ClusterSettings(name: "c", masters: []), ClusterSettings(name: "c", masters: [master]))
    var choice = SettingsChoice()
    choice.evictionDelay = EvictionDelay(.seconds(60))

    #expect(try SettingsChoice().applied(to: new, master: master).flags[.apiserver] == words(30))
    #expect(try SettingsChoice().applied(to: old, master: master).flags == SharedFlags())
    #expect(try choice.applied(to: old, master: master).flags[.apiserver] == words(60))
  }

  @Test func `the present delay changes nothing, and a flag of the same request wins`() throws {
    var present = SharedFlags()
    present[.apiserver] = words(30) + ["--threads=4"]
    var request = SettingsRequest()
    request.evictionDelay = EvictionDelay(.seconds(30))
    #expect(try request.flags(after: present) == present)

    request.evictionDelay = EvictionDelay(.zero)
    request.addedFlags = [try #require(SettingsRequest.Flag("apiserver:" + words(5)[1]))]

    #expect(try request.flags(after: present)[.apiserver] == ["--threads=4", words(0)[0], words(5)[1]])
  }

  @Test(arguments: [-1000, 1500, 86_401_000])
  func `only whole seconds up to a day are a delay`(milliseconds: Int) {
    #expect(EvictionDelay(.milliseconds(milliseconds)) == nil)
  }
}
