import Host
import KubeClient
import KubeObject
import MachineState
import Testing

@testable import MachineSetup

private let own = ClusterSettings.Master(name: "master-1", address: IPAddress("10.0.0.11")!)
private let settings = ClusterSettings(name: "test", masters: [own])

private func plan(_ operation: SetupRecord.Operation) -> SetupPlan {
  let kinds: [SetupRecord.Operation: MachineConfiguration.Kind] = [.joinNode: .node, .joinArbiter: .arbiter]
  return SetupPlan(
    operation: operation,
    configuration: .init(kind: kinds[operation] ?? .master, name: own.name, address: own.address),
    settings: operation.isJoin ? nil : settings, pins: operation.isJoin ? ["pin"] : [])
}

private func interrupted(_ operation: SetupRecord.Operation) -> SetupFacts {
  SetupFacts(
    configuration: plan(operation).configuration, settings: operation == .joinNode ? nil : settings,
    record: SetupRecord(operation: operation, claim: [1]), pins: ["pin"], traces: ["/var/lib/tern/certs"])
}

private func finished(_ operation: SetupRecord.Operation) -> SetupFacts {
  var found = interrupted(operation)
  found.record = nil
  return found
}

private func failure(_ body: () throws -> Any) -> String {
  do { return "no failure: \(try body())" } catch { return "\(error)" }
}

@Suite struct SetupPlanTests {
  private static let operations: [SetupRecord.Operation] = [
    .create, .restore, .joinMaster, .joinArbiter, .joinNode,
  ]

  @Test(arguments: operations)
  func `a bare machine is checked, and the setup recorded, before any change`(
    operation: SetupRecord.Operation
  )
    throws
  {
    #expect(try plan(operation).steps(from: SetupFacts()).starts(with: [.checkMachine, .record]))
  }

  @Test(arguments: operations, operations)
  func `only the interrupted command goes on`(begun: SetupRecord.Operation, next: SetupRecord.Operation)
    throws
  {
    if begun == next {
      let steps = try plan(next).steps(from: interrupted(begun))
      #expect(steps.contains(.awaitNode) && !steps.contains(.checkMachine) && !steps.contains(.requestKeys))
    } else {
      #expect(failure { try plan(next).steps(from: interrupted(begun)) }.hasPrefix("`\(begun.command)` was"))
    }
  }

  @Test(arguments: operations)
  func `separate units are never overwritten`(operation: SetupRecord.Operation) {
    let found = SetupFacts(traces: ["/var/lib/tern/master-1"])

    #expect(failure { try plan(operation).steps(from: found) }.contains("`tern adopt`"))
  }

  @Test func `a joining master starts its service between its addition and its promotion`() throws {
    for found in [SetupFacts(), interrupted(.joinMaster)] {
      let steps = try plan(.joinMaster).steps(from: found)

      #expect(
        steps.drop { $0 != .joinStore }.prefix(4) == [.joinStore, .startService, .becomeVoter, .awaitAPI])
    }
  }

  @Test func `a directory that cannot be created is named`() throws {
    try SetupRunner.makeDirectory("/", mode: 0o755)

    let message = failure { try SetupRunner.makeDirectory("/dev/null/tern", mode: 0o700) }

    #expect(message == "cannot create /dev/null/tern: Not a directory")
  }

  @Test func `a machine of a cluster can only join that cluster again`() throws {
    var foreign = plan(.joinNode)
    foreign.pins = ["other"]

    for operation in [.create, .restore, .joinNode] as [SetupRecord.Operation] {
      #expect(failure { try plan(operation).steps(from: finished(.create)) }.contains("already the master"))
    }
    #expect(failure { try foreign.steps(from: finished(.joinNode)) }.contains("another CA"))
    #expect(failure { try foreign.steps(from: interrupted(.joinNode)) }.contains("another CA"))
    #expect(try plan(.joinMaster).steps(from: finished(.create)) == [.startService, .confirmMembership])
  }

  @Test func `an arbiter that joins again renews its certificate, and stays the same member`() throws {
    let steps = try plan(.joinArbiter).steps(from: finished(.joinArbiter))

    #expect(steps == [.requestCertificate, .restartService, .confirmMembership, .awaitNode])
    #expect(
      failure { try plan(.joinMaster).steps(from: finished(.joinArbiter)) }.contains("already the arbiter"))
  }

  @Test func `an interrupted init keeps its flags and its backup`() {
    var (changed, otherBackup) = (plan(.create), plan(.restore))
    changed.settings?.podsOnMasters = .never
    otherBackup.backupTime = "2026-01-01T00:00:00Z"

    #expect(failure { try changed.steps(from: interrupted(.create)) }.contains("other flags"))
    #expect(failure { try otherBackup.steps(from: interrupted(.restore)) }.contains("another file"))
  }

  @Test func `a joining master may change its name until it has a member`() throws {
    var (renamed, found) = (plan(.joinMaster), interrupted(.joinMaster))
    renamed.configuration.name = "master-2"

    #expect(try renamed.steps(from: found).contains(.writeConfiguration))
    found.record?.memberID = 1
    #expect(failure { try renamed.steps(from: found) }.contains("other flags"))
  }

  @Test func `a record of version 1 is read, and no other`() {
    let stored =
      #"{"version": 1, "operation": "joinMaster", "claim": "AQI=", "memberID": "ff00000000000001"}"#
    let record = SetupRecord(operation: .joinMaster, claim: [1, 2], memberID: 0xff00_0000_0000_0001)

    #expect(SetupRecord.parse(Array(stored.utf8)) == record)
    #expect(SetupRecord.parse(record.encoded()) == record)
    #expect(SetupRecord.parse(Array(stored.replacing(": 1,", with: ": 2,").utf8)) == nil)
  }

  @Test func `the settings of an adopted cluster are restored, although no flags could choose them`() throws {
    var adopted = settings
    (adopted.floatingAddress, adopted.externalEndpoint) = (IPAddress("10.0.0.10"), own.apiServer)
    (adopted.masters, adopted.serviceNetwork) = ([own], try #require(CIDR("10.96.0.0/11")))

    #expect(try SettingsChoice().applied(to: adopted, master: own) == adopted)
  }

  @Test(arguments: [
    ("10.0.0.11", "fd00:1::/48", ["10.96.0.0/12", "fd00:10:96::/112"]),
    ("fd00::11", "10.1.0.0/16", ["fd00:10:96::/112", "10.96.0.0/12"]), ("fd00::11", "", ["fd00:10:96::/112"]),
  ])
  func `the default ranges begin with the master's family, and can be stored`(
    address: String, secondPods: String, services: [String]
  ) throws {
    var choice = SettingsChoice()
    choice.secondaryPodNetwork = CIDR(secondPods)

    let chosen = try choice.applied(
      to: ClusterSettings(name: "new", masters: []),
      master: .init(name: "a", address: #require(IPAddress(address))))

    #expect(chosen.serviceNetworks.map(\.text) == services)
    #expect(chosen.podNetworks.map(\.address.family) == chosen.serviceNetworks.map(\.address.family))
    #expect(try ClusterSettings.parse(chosen.encoded()) == chosen)
  }

  @Test func `settings that cannot work are refused with their flag`() {
    let cases: [(String, (inout SettingsChoice) -> Void)] = [
      ("--address must", { $0.floatingAddress = own.address }),
      ("--address must", { $0.floatingAddress = IPAddress("fd00::1") }),
      ("give either", { ($0.floatingAddress, $0.externalEndpoint) = (own.address, own.apiServer) }),
      ("overlaps", { $0.podNetwork = CIDR("10.100.0.0/16") }),
      ("contains 10.0.0.11", { $0.podNetwork = CIDR("10.0.0.0/16") }),
      ("--service-network must", { $0.serviceNetwork = CIDR("10.96.0.0/30") }),
      ("of the other family", { $0.secondaryPodNetwork = CIDR("10.1.0.0/16") }),
      ("--load-balancer-pool", { $0.loadBalancerPool = "10.0.0.9-10.0.0.1" }),
    ]
    for (message, change) in cases {
      var choice = SettingsChoice()
      change(&choice)

      #expect(failure { try choice.applied(to: settings, master: own) }.contains(message))
    }
  }
}
