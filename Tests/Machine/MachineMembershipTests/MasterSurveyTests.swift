import Foundation
import KubeObject
import MachineState
import Testing

@testable import MachineMembership

private let masters = ["a", "b", "c"].enumerated().map {
  ClusterSettings.Master(name: $1, address: IPAddress("10.0.0.1\($0)")!)
}

/// As `c` sees its cluster.
@Suite struct MasterSurveyTests {
  private var survey = MasterSurvey(
    own: masters[2], settings: ClusterSettings(name: "x", masters: masters), probes: [])
  private var ofA = ClusterSettings(name: "x", masters: [masters[0]])

  private mutating func hearFromA(members: [String]? = nil) {
    survey.probes = [MemberProbe(masters[0], .serving(.init(settings: ofA, revision: 5)))]
    survey.probes[0].members = (members ?? []).map { .init(id: 0, name: $0) }
    survey.probes[0].hasQuorum = members != nil
  }

  @Test(arguments: [[], [5], [0], [0, 5]])
  mutating func `a member at an unknown address supersedes only the masters that it has given up`(
    predecessors: [Int]
  ) throws {
    survey.probes = [MemberProbe(masters[0], .silent)]
    var later = survey.settings
    (later.recovery, later.predecessors) = (7, predecessors)
    let content = MemberProbe.Content(settings: try .parse(later.encoded()), revision: 1)

    survey.add(stranger: MemberProbe(.init(name: "a", address: IPAddress("10.0.0.40")!), .serving(content)))

    #expect(survey.membership == (predecessors.contains(0) ? .superseded(later) : .member))
    #expect(survey.moved.isEmpty)
  }

  @Test(arguments: [false, true])
  mutating func `a recovery of a copy is recognized while its original serves, and stops nobody later`(
    missesFirstProbe: Bool
  ) {
    var copy = ofA
    (copy.recovery, copy.predecessors) = (7, [0])
    let stranger = MemberProbe(
      .init(name: "a", address: IPAddress("10.0.0.40")!), .serving(.init(settings: copy, revision: 1)))
    let original = MemberProbe(masters[0], .serving(.init(settings: ofA, revision: 5)))
    survey.probes = [missesFirstProbe ? MemberProbe(masters[0], .silent) : original]
    #expect(survey.original(of: stranger) == masters[0])

    survey.add(stranger: stranger, original: original)
    #expect(survey.rehearsals == [7])
    #expect(survey.membership == .member)

    survey.probes = [MemberProbe(masters[0], .silent)]
    survey.add(stranger: stranger)
    #expect(survey.original(of: stranger) == nil)
    #expect(survey.membership == .member && survey.moved.isEmpty)
  }

  @Test mutating func `a later recovery supersedes a master, also without a quorum there`() {
    ofA.recovery = 7
    hearFromA()

    #expect(survey.membership == .superseded(ofA))
  }

  @Test mutating func `an old master that still runs cannot turn out one of the recovered cluster`() {
    survey.settings.recovery = 7
    hearFromA(members: ["a", "b"])

    #expect(survey.membership == .member)
    #expect(survey.holders.isEmpty)
  }

  @Test mutating func `another cluster at a master's address does not count`() {
    (ofA.name, ofA.recovery) = ("y", 7)
    hearFromA(members: ["a"])

    #expect(survey.membership == .member)
  }

  @Test(
    arguments: [
      (["a", "b"], false, true), (["a", "b"], true, false), (nil, false, false), (["a", ""], false, false),
      (["a", "c"], false, false),
    ] as [([String]?, Bool, Bool)])
  mutating func `only a quorum can say that a master is removed`(
    members: [String]?, isJoining: Bool, isRemoved: Bool
  ) {
    survey.isJoining = isJoining
    hearFromA(members: members)

    #expect(survey.membership == (isRemoved ? .removed(ofA) : .member))
  }

  @Test mutating func `a master stays out while nobody responds`() {
    survey.exclusion = ofA
    #expect(survey.membership == .removed(ofA))

    ofA.recovery = 7
    survey.exclusion = ofA
    #expect(survey.membership == .superseded(ofA))
  }
}

@Suite struct RehearsalsTests {
  @Test func `a stored folder is read and extended`() throws {
    let layout = MachineLayout(root: NSTemporaryDirectory() + "tern-rehearsals-" + UUID().uuidString)
    defer { try? FileManager.default.removeItem(atPath: layout.root) }
    // As 0.4.0 writes it, with a file that is no record.
    let folder = layout.root + "/var/lib/tern-node/rehearsals"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    for name in ["1798761600", "5.tmp"] { try Data().write(to: URL(filePath: "\(folder)/\(name)")) }

    try Rehearsals.record([7], layout)

    #expect(Rehearsals.read(layout) == [7, 1_798_761_600])
  }
}

@Suite struct RecoveryRecordTests {
  @Test func `the stored settings of a second recovery name its predecessors`() throws {
    let stored = """
      {"name": "x", "masters": [{"name": "a", "address": "10.0.0.10"}], "recovery": 9, "predecessors": [0, 7],
       "podNetwork": "10.244.0.0/16", "serviceNetwork": "10.96.0.0/12"}
      """

    #expect(try ClusterSettings.parse(Array(stored.utf8)).predecessors == [0, 7])
  }

  /// As 0.4.0 writes it.
  private static let stored = """
    {"version": 1, "backup": "/var/lib/tern/recovery-20270101T000000Z.backup", "restored": true,
     "settings": {"name": "x", "masters": [{"name": "a", "address": "10.0.0.10"}], "recovery": 1798761600,
                  "podNetwork": "10.244.0.0/16", "serviceNetwork": "10.96.0.0/12"}}
    """

  @Test func `a stored record is read`() throws {
    let record = try #require(RecoveryRecord.parse(Array(Self.stored.utf8)))

    #expect(record.isRestored && record.backup.hasSuffix("Z.backup"))
    #expect(record.settings.recovery == 1_798_761_600 && record.settings.masters == [masters[0]])
    #expect(try ClusterSettings.parse(record.settings.encoded()) == record.settings)
  }

  @Test(arguments: [false, true])
  func `a repeated recovery takes the present from the first, unless that has restored the store`(
    isRestored: Bool
  ) throws {
    let text = Self.stored.replacing(
      #""restored": true"#, with: #""present": "first", "restored": \#(isRestored)"#)
    let interrupted = try #require(RecoveryRecord.parse(Array(text.utf8)))
    var record = RecoveryRecord(backup: "past", settings: interrupted.settings)
    record.present = "second"

    record.takeOver(from: interrupted)

    #expect(record.present == (isRestored ? "second" : "first"))
  }

  @Test(arguments: ["", "{}", stored.replacing(#""version": 1"#, with: #""version": 2"#)])
  func `anything else is refused`(text: String) {
    #expect(RecoveryRecord.parse(Array(text.utf8)) == nil)
  }
}
