import Testing

@testable import APIServer

@Suite struct CPUDemandTests {
  @Test func `a process is busy if one thread mostly waits for a core, but not if many wait briefly`() {
    let before = CPUDemand(time: 0, cpuTime: 0, threads: ["1": 5, "2": 5, "3": 5])

    let starved = CPUDemand(time: 1, cpuTime: 0.05, threads: ["1": 5.9, "2": 5, "3": 5])
    let idle = CPUDemand(time: 1, cpuTime: 0.05, threads: ["1": 5.3, "2": 5.3, "3": 5.3, "4": 9])

    #expect(starved.isBusy(since: before) && !idle.isBusy(since: before))
  }
}
