import KubeObject
import MachineBackup
import MachineState
import Testing

@testable import Doctor
@testable import MachineMembership

/// The doctor runs on the first master.
@Suite struct RecoveryFactsTests {
  private static let settings = MembershipView.sample.settings
  private let serving = MemberProbe.State.serving(.init(settings: settings, revision: 5))

  private func facts(_ states: MemberProbe.State...) -> RecoveryFacts {
    let masters = Self.settings.masters
    return RecoveryFacts(
      survey: MasterSurvey(
        own: masters[0], settings: Self.settings, probes: zip(masters, states).map { MemberProbe($0, $1) }))
  }

  private func cure(_ facts: RecoveryFacts, beside copies: StoreCopy..., doubts: [String] = [])
    -> RecoveryFacts.Cure
  {
    var facts = facts
    facts.copies = CopyComparison(CopyComparison(members: facts.survey).copies + copies)
    facts.copies?.doubts = doubts
    return facts.cureWithoutQuorum
  }

  @Test func `a survivor is told to recover, and nobody else`() {
    #expect(facts(serving, .empty, .empty).cureWithoutQuorum.command == "tern recover --yes")
    #expect(facts(.empty, serving, .silent).cureWithoutQuorum.command == nil)
    #expect(facts(.empty, serving, .silent).cureWithoutQuorum.remedy.hasSuffix("`tern recover` on b."))
  }

  @Test func `no command gives up a master that may still have its data`() {
    #expect(facts(serving, .stopped, .silent).cureWithoutQuorum.command == nil)
    #expect(facts(serving, serving, .silent).cureWithoutQuorum.command == nil)
    #expect(facts(.empty, .empty, .silent).cureWithoutQuorum.command == nil)
  }

  @Test func `silent masters may be beyond a partition, so giving them up is a person's decision`() {
    let cure = facts(serving, .silent, .silent).cureWithoutQuorum

    #expect(cure.command == nil && cure.ifLost == .init(masters: ["b", "c"], command: "tern recover --yes"))
    #expect(facts(serving, .silent, .empty).cureWithoutQuorum.ifLost?.masters == ["b"])
    #expect(facts(serving, .stopped, .silent).cureWithoutQuorum.ifLost?.masters == ["b", "c"])
  }

  @Test func `no recovery is offered while another channel hears a silent master`() {
    var all = Array(repeating: facts(serving, .silent, .silent), count: 2)

    all[0].survey.serverWithQuorum = Self.settings.masters[1].apiServer
    all[1].survey.otherSigns["b"] = "its kubelet responds"

    #expect(all.map(\.cureWithoutQuorum).allSatisfy { $0.command == nil && $0.ifLost == nil })
  }

  @Test func `each master that is down has a removal of its own`() {
    let cures = ["b", "c"].map { facts(serving, .stopped, .silent).removal(of: $0) }

    #expect(cures == ["b", "c"].map { Finding.LossCure(masters: [$0], command: "tern member remove " + $0) })
    #expect(["a", "b"].allSatisfy { facts(.stopped, serving, .stopped).removal(of: $0) == nil })
  }

  @Test(arguments: [MemberProbe.State.empty, .silent, .refusing("expired")])
  func `a master that refuses this one is never given up`(third: MemberProbe.State) {
    let cure = facts(serving, .refusing("expired"), third).cureWithoutQuorum

    #expect(cure.command == nil && cure.ifLost == nil && cure.remedy.contains("refuse this one: b"))
  }

  @Test func `a silent master that is found at another address is followed, and not given up`() {
    var facts = facts(serving, .silent, .silent)

    facts.survey.moved = [.init(name: "b", address: IPAddress("10.0.0.40")!)]

    #expect(facts.cureWithoutQuorum.command == "tern move" && facts.cureWithoutQuorum.ifLost == nil)
  }

  @Test func `a snapshot is the last resort, and among several masters a person compares them`() {
    let snapshot = StoreCopy(.file("/it's/a.db"), revision: 4)

    #expect(cure(facts(serving, .empty, .empty), beside: snapshot).command == "tern recover --yes")
    #expect(cure(facts(.empty, .empty, .empty), beside: snapshot).command == nil)
    #expect(
      cure(facts(.empty), beside: snapshot).command == #"tern recover --yes --snapshot '/it'\''s/a.db'"#)
  }

  @Test func `a survivor that is behind the archive is told to go on from the archive`() {
    let cure = cure(facts(serving, .silent, .silent), beside: StoreCopy(.archive(url: "s3://b"), revision: 9))

    #expect(cure.ifLost == .init(masters: ["b", "c"], command: "tern recover --yes --snapshot 's3://b'"))
    #expect(cure.remedy.contains("the data of a, at revision 5, would lose 4 writes"))
  }

  @Test func `a person decides about a passphrase, an ended history, and an archive that does not respond`() {
    let cures = [
      cure(facts(.empty), beside: StoreCopy(.file("/a", isEncrypted: true), revision: 9)),
      cure(facts(.empty), beside: StoreCopy(.file("/a"), revision: 9, isSuperseded: true)),
      cure(facts(.empty), beside: StoreCopy(.file("/a"), revision: 9), doubts: ["The archive is down."]),
    ]

    #expect(cures.allSatisfy { $0.command == nil && $0.remedy.hasSuffix("--snapshot '/a'") })
  }

  @Test func `copies are compared only when something has to be given up`() {
    #expect(facts(serving, .silent, .silent).needsCopies && facts(.empty).needsCopies)
    #expect(!facts(serving, serving, .silent).needsCopies && !facts(.stopped, .silent, .silent).needsCopies)
  }

  @Test func `a removal that has stopped halfway is completed`() {
    var facts = facts(serving)
    facts.survey.probes[0].members = [.init(id: 1 << 56, name: "a"), .init(id: 2 << 56, name: "b")]
    facts.survey.probes[0].status = .init(id: 1 << 56, peers: [2 << 56])
    facts.survey.probes[0].hasQuorum = true

    #expect(facts.leftovers.map(\.command) == ["tern member remove c"])
  }
}
