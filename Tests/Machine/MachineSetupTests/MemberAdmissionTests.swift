import KubeObject
import MachineState
import Testing

@testable import MachineMembership
@testable import MachineSetup

private func master(_ number: Int) -> ClusterSettings.Master {
  ClusterSettings.Master(name: "master-\(number)", address: IPAddress("10.0.0.1\(number)")!)
}

private func member(_ number: Int, down seconds: Int? = nil, isLearner: Bool = false) -> MembershipView.Member
{
  MembershipView.Member(
    id: UInt64(number) << 56, name: master(number).name, address: master(number).address,
    isLearner: isLearner,
    downFor: seconds.map { .seconds($0) })
}

private func view(_ members: MembershipView.Member...) -> MembershipView {
  MembershipView(
    members: members,
    masters: members.filter { !$0.isLearner }.map { .init(name: $0.name, address: $0.address!) })
}

extension MembershipView {
  fileprivate init(members: [Member], masters: [ClusterSettings.Master]) {
    self.init(members: members, settings: ClusterSettings(name: "x", masters: masters))
  }
}

extension MemberAdmission.Step {
  /// The step without its message.
  fileprivate var summary: String {
    switch self {
    case .remove(let member, _): "remove \(member.label)"
    case .promote(let member): "promote \(member.label)"
    default: String("\(self)".prefix { $0 != "(" })
    }
  }
}

@Suite struct MemberAdmissionTests {
  private var joining = MemberAdmission(own: master(9))

  @Test mutating func `an arbiter joins only two masters or more that have none`() {
    joining.own.isArbiter = true
    var taken = view(member(1), member(2), member(3, down: 60))
    taken.settings.masters[2].isArbiter = true

    #expect(joining.nextStep(in: view(member(1))).summary == "refuse")
    #expect(joining.nextStep(in: view(member(1), member(2))) == .addLearner)
    #expect(joining.nextStep(in: taken).summary == "refuse")
    joining.replaced = "master-3"
    #expect(joining.nextStep(in: taken).summary == "remove master-3")
    // Nothing is removed for a join that would then be refused.
    joining.replaced = "master-2"
    taken.members[1].downFor = .seconds(60)
    #expect(joining.nextStep(in: taken).summary == "refuse")
  }

  @Test mutating func `a master replaces a running arbiter only once it votes`() {
    func withArbiter(_ view: MembershipView) -> MembershipView {
      var view = view
      view.settings.masters[2].isArbiter = true
      return view
    }
    let learner = member(9, isLearner: true)
    joining.replaced = "master-3"
    #expect(joining.nextStep(in: withArbiter(view(member(1), member(2), member(3)))) == .addLearner)

    joining.memberID = learner.id

    #expect(
      joining.nextStep(in: withArbiter(view(member(1), member(2), member(3), learner))) == .promote(learner))
    #expect(
      joining.nextStep(in: withArbiter(view(member(1), member(2), member(3), member(9))))
        == .retire("master-3"))
    #expect(joining.nextStep(in: view(member(1), member(2), member(9))) == .done)
  }

  @Test mutating func `the replacement of an arbiter removes no master that is down`() {
    joining.replaced = "master-3"
    var silent = view(member(1), member(2, down: 3), member(3))
    silent.settings.masters[2].isArbiter = true
    #expect(joining.nextStep(in: silent).summary == "wait")

    silent.members[1].downFor = .seconds(60)

    #expect(joining.nextStep(in: silent).summary == "refuse")
    joining.replaced = "master-2"
    #expect(joining.nextStep(in: silent).summary == "remove master-2")
  }

  @Test mutating func `a master is added, promoted and entered in the settings`() {
    var learner = member(9, down: 0, isLearner: true)
    learner.name = ""
    #expect(joining.nextStep(in: view(member(1))) == .addLearner)
    #expect(joining.nextStep(in: view(member(1), learner)) == .take(learner.id))

    // A new data directory changes the low bits of the ID.
    joining.memberID = learner.id + 1

    #expect(joining.nextStep(in: view(member(1), learner)) == .promote(learner))
    let promoted = MembershipView(members: [member(1), member(9)], masters: [master(1)])
    #expect(joining.nextStep(in: promoted) == .enter(master(9)))
    #expect(joining.nextStep(in: view(member(1), member(9))) == .done)
    #expect(joining.nextStep(in: view(member(1))) == .discardData)
  }

  @Test func `another machine's learner is helped, awaited, and at last removed`() {
    var stuck = member(2, isLearner: true)
    stuck.knownFor = MemberAdmission.timeToCatchUp
    let learners = [nil, 29, 30].map { member(2, down: $0, isLearner: true) } + [stuck]

    let steps = learners.map { joining.nextStep(in: view(member(1), $0)).summary }

    #expect(steps == ["promote master-2", "wait", "remove master-2", "remove master-2"])
  }

  @Test(arguments: [
    MemberAdmission(own: .init(name: "master-3", address: master(9).address)),
    MemberAdmission(own: .init(name: "master-9", address: master(3).address)),
    MemberAdmission(own: master(9), replaced: "master-3"),
  ])
  func `a predecessor is removed only when it has stayed down`(successor: MemberAdmission) {
    let steps = [(down: nil, known: 4), (nil, 5), (14, 15), (15, 15)].map { down, known in
      var predecessor = member(3, down: down)
      predecessor.knownFor = .seconds(known)
      return successor.nextStep(in: view(member(1), member(2), predecessor))
    }

    #expect(steps.map(\.summary) == ["wait", "refuse", "wait", "remove master-3"])
  }

  @Test func `a dead master of another name is removed only if it is in the way, and no guess`() {
    let (dead, alsoDead) = (member(4, down: 15), member(5, down: 15))

    #expect(joining.nextStep(in: view(member(1), member(2), dead)).summary == "remove master-4")
    #expect(joining.nextStep(in: view(member(1), member(2), member(3), dead)) == .addLearner)
    #expect(joining.nextStep(in: view(member(1), member(2), member(3), dead, alsoDead)).summary == "refuse")
  }

  @Test func `a master that is rebuilding its lost disk is left alone`() {
    var rebuilding = member(3, isLearner: true)
    rebuilding.knownFor = MemberAdmission.timeToCatchUp

    #expect(joining.nextStep(in: view(member(1), member(2), member(3), rebuilding)) == .addLearner)
  }

  @Test func `an interrupted removal is completed`() {
    let removed = MembershipView(members: [member(1), member(2)], masters: [1, 2, 3].map(master))

    #expect(joining.nextStep(in: removed) == .forget("master-3"))
  }
}
