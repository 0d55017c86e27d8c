import Testing

@testable import Doctor

extension [Finding] {
  /// What is not well, such as `warning swap`.
  var faults: [String] { filter { $0.severity != .ok }.map { "\($0.severity) \($0.check)" } }
  var firstFault: Finding? { first { $0.severity != .ok } }
}

@Suite struct SystemFactsTests {
  private var facts = SystemFacts(cgroupControllers: ["cpu", "memory", "pids"], syncTime: .milliseconds(1))

  @Test func `a good machine passes`() {
    #expect(facts.findings.faults == [])
  }

  @Test mutating func `a slow and cramped machine with swap gets only warnings`() {
    facts.syncTime = .seconds(1)
    facts.hasSwap = true
    facts.missingModules = ["br_netfilter"]
    facts.cgroupControllers.remove("memory")
    facts.disks = [.init(directory: "/var/lib", holdsStore: true, freeBytes: 1 << 30, totalBytes: 1 << 40)]

    #expect(
      facts.findings.faults
        == ["cgroups", "kernel", "swap", "disk-space", "disk-latency"].map { "warning " + $0 })
  }

  @Test(arguments: [(true, "error disk-space"), (false, "warning disk-space")])
  mutating func `a full disk stops only a store`(holdsStore: Bool, fault: String) {
    facts.disks = [
      .init(directory: "/var/lib", holdsStore: holdsStore, freeBytes: 1 << 20, totalBytes: 1 << 34)
    ]

    #expect(facts.findings.faults == [fault])
  }

  @Test mutating func `an unmet requirement is split from its remedy`() {
    facts.unmetRequirements = ["nft is missing: install the package nftables"]

    #expect(
      facts.findings.firstFault
        == Finding(.error, "runtime", "nft is missing", remedy: "Install the package nftables."))
  }

  @Test func `a read-only file system is an error, however much of it is free`() {
    let disk = SystemFacts.Disk(
      directory: "/var/lib/tern", holdsStore: true, freeBytes: 1 << 40, totalBytes: 1 << 40, isReadOnly: true)

    #expect(SystemFacts(disks: [disk]).findings.faults.contains("error disk-space"))
  }
}
