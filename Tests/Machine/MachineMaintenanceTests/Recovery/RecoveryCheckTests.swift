import KubeClient
import KubeObject
import MachineBackup
import MachineState
import Testing

@testable import MachineMaintenance
@testable import MachineMembership

/// The recovery runs on the first master.
@Suite struct RecoveryCheckTests {
  private static let masters = ["a", "b", "c", "d", "e"].enumerated().map {
    ClusterSettings.Master(name: $1, address: IPAddress("10.0.0.1\($0)")!)
  }

  private func check(_ states: MemberProbe.State..., force: Bool = false) -> RecoveryCheck {
    let masters = Array(Self.masters.prefix(states.count))
    let survey = MasterSurvey(
      own: masters[0], settings: ClusterSettings(name: "x", masters: masters),
      probes: zip(masters, states).map { MemberProbe($0, $1) })
    return RecoveryCheck(survey: survey, force: force)
  }

  private func serving(revision: Int64 = 5, recovery: Int = 0) -> MemberProbe.State {
    var settings = ClusterSettings(name: "x", masters: Self.masters)
    settings.recovery = recovery
    return .serving(.init(settings: settings, revision: revision))
  }

  @Test func `the only survivor goes on, whether it runs or not`() {
    #expect(check(serving(), .silent, .empty).refusal == nil)
    #expect(check(.stopped, .silent, .silent).refusal == nil)
  }

  @Test(arguments: [(5, false, false), (6, false, true), (6, true, false)] as [(Int64, Bool, Bool)])
  func `only --force gives up writes that the archive has`(archived: Int64, force: Bool, isRefused: Bool) {
    let copies = CopyComparison([
      StoreCopy(.member("a"), revision: 5), StoreCopy(.archive(url: "s3://b"), revision: archived),
    ])

    let refusal = check(serving(), .silent, .silent, force: force).refusal(among: copies)

    #expect((refusal?.hasSuffix("tern recover --snapshot 's3://b'") == true) == isRefused)
  }

  @Test func `a master that has moved is not given up unasked`() {
    var check = check(serving(), .silent, .silent)

    check.survey.add(stranger: MemberProbe(.init(name: "b", address: IPAddress("10.0.0.40")!), serving()))

    #expect(check.refusal?.contains("`tern move`") == true)
  }

  @Test func `not even --force overrides a quorum or an earlier recovery`() {
    var beside = check(.stopped, serving(), serving(), force: true)
    beside.survey.probes[1].hasQuorum = true
    beside.survey.probes[1].members = Self.masters.map { .init(id: 0, name: $0.name) }

    #expect(beside.refusal?.contains("has a quorum") == true)
    #expect(check(.stopped, serving(recovery: 1), .silent, force: true).refusal?.contains("already") == true)
  }

  @Test func `not even --force overrides a quorum that only an API server shows`() {
    var check = check(serving(), .silent, .silent, force: true)

    check.survey.serverWithQuorum = Self.masters[1].apiServer

    #expect(check.refusal?.contains("has a quorum") == true)
  }

  @Test(arguments: [MemberProbe.State.silent, .stopped], [false, true])
  func `a master that another channel hears is given up only with --force`(
    state: MemberProbe.State, force: Bool
  ) {
    var heard = check(serving(), .silent, state, force: force)
    var connected = heard

    heard.survey.otherSigns["c"] = "its kubelet responds"
    connected.survey.probes[0].members = (0..<3).map {
      .init(id: UInt64($0) << 56, name: Self.masters[$0].name)
    }
    connected.survey.probes[0].status = .init(id: 0, peers: [2 << 56])

    for check in [heard, connected] { #expect(check.refusal?.prefix(12) == (force ? nil : "c is running")) }
  }

  @Test func `a majority that only has to be started is not given up`() {
    #expect(check(.stopped, serving(), .silent).refusal?.contains("systemctl start") == true)
    #expect(check(.stopped).refusal != nil)
    #expect(check(.stopped, serving(), .silent, force: true).refusal == nil)
  }

  @Test func `a master that refuses this one may have a quorum`() {
    #expect(check(.stopped, .refusing("expired"), .silent).refusal?.contains("expired") == true)
  }

  @Test func `of two survivors, the one with the newer data goes on`() {
    let check = check(serving(), serving(revision: 9), .silent, .silent, .silent)

    #expect(check.refusal == nil)
    #expect(check.refusal(atRevision: 8)?.hasPrefix("b has newer data") == true)
    #expect(check.refusal(atRevision: 9) == nil)
  }

  @Test func `a clone is refused, and a master that was left behind needs --force`() {
    var (clone, behind) = (check(.silent, .silent, force: true), check(.stopped, .silent))
    clone.survey.isClone = true
    behind.survey.exclusion = behind.survey.settings

    #expect(clone.refusal?.contains("clone") == true)
    #expect(behind.refusal?.contains("out of date") == true)
    behind.force = true
    #expect(behind.refusal == nil)
  }

  @Test func `a machine that is up is named before it is left out`() {
    #expect(check(serving(), .stopped, .silent).warnings.last?.hasPrefix("The machine b is up") == true)
  }

  @Test func `going back in time does not advise starting the masters that were stopped for it`() {
    var goingBack = check(serving(), .stopped, .stopped)
    goingBack.replacesData = true

    #expect(goingBack.warnings.map { $0.hasPrefix("The cluster goes on without") } == [true])
  }
}
