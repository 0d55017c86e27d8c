import MachineState
import Testing

@Suite struct FlagRolloutTests {
  private var settings = ClusterSettings(masters: 3)
  private var wanted = SharedFlags()

  init() {
    settings.flags[.scheduler] = ["--old"]
    wanted[.apiserver] = ["--new"]
    settings.beginRollout(of: wanted)
  }

  private var mastersWithNewFlags: [String] {
    settings.masters.map(\.name).filter { settings.flags(on: $0) == wanted }
  }

  @Test mutating func `the flags reach one master after the other, and then become the cluster's`() throws {
    for (index, name) in ["m1", "m2", "m3"].enumerated() {
      #expect(mastersWithNewFlags.count == index + 1 && settings.rollout?.turn?.master == name)
      #expect(try ClusterSettings.parse(settings.encoded()) == settings)
      settings.endTurn(of: name, in: .trying)
    }

    #expect(settings.flags == wanted && settings.rollout == nil)
  }

  @Test mutating func `after a failure the masters go back one after the other`() throws {
    for name in ["m1", "m2"] { settings.endTurn(of: name, in: .trying) }

    settings.endTurn(of: "m3", in: .trying, failure: "it has exited")

    #expect(mastersWithNewFlags == ["m1"] && settings.rollout?.turn?.state == .reverting)
    settings.endTurn(of: "m2", in: .reverting)
    #expect(mastersWithNewFlags.isEmpty && settings.rollout?.isUndone == false)
    settings.endTurn(of: "m1", in: .reverting, failure: "later")
    #expect(settings.rollout?.isUndone == true && settings.rollout?.failure == "it has exited")
    #expect(try ClusterSettings.parse(settings.encoded()).flags[.scheduler] == ["--old"])
  }

  @Test mutating func `a repeated or late report, or a second rollout, changes nothing`() {
    settings.endTurn(of: "m1", in: .trying)
    let before = settings

    settings.endTurn(of: "m1", in: .trying, failure: "late")
    settings.endTurn(of: "m3", in: .trying)
    settings.beginRollout(of: SharedFlags())

    #expect(settings == before)
  }

  @Test mutating func `the turn of a master that is removed goes to the next`() {
    settings.masters.removeFirst()

    settings.advanceRollout()

    #expect(settings.rollout?.turn?.master == "m2" && settings.rollout?.states.count == 1)
  }
}
