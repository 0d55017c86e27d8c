import Dispatch
import KubeObject
import KubeTypes
import Kubelet
import PodEnvironment
import TestSupport
import Testing

@testable import ContainerRuntime

@Suite struct UsageTests {
  @Test func `a rate spans at least a second, and survives a counter that falls`() {
    var rates = CPURates()
    func rate(at seconds: Int64, _ used: Int) -> Int? {
      let sample = ResourceUsage.CPU(time: Timestamp(seconds: seconds), usageNanoseconds: used)
      return rates.complete(sample, key: "a", start: Timestamp(seconds: 0))?.nanocores
    }

    #expect(
      [rate(at: 10, 100), rate(at: 10, 101), rate(at: 12, 200), rate(at: 14, 0), rate(at: 15, 7)] == [
        10, 10, 50, nil, 7,
      ])
  }

  @Test func `pods that are slow to measure hold up no other, and show what was found so far`() async throws {
    let release = DispatchSemaphore(value: 0)
    let path = StoragePath(.emptyDir(name: "v"), "/v")
    let slow: StorageMeter.Walk = { report in
      report(path, .init(bytes: 5))
      release.wait()
      release.signal()
      return [path: .init(bytes: 9)]
    }
    let quick: StorageMeter.Walk = { _ in [path: .init(bytes: 1)] }
    let meter = StorageMeter(timeout: .milliseconds(1))
    let bytes: @Sendable () async -> [String: Int] = {
      await meter.usage(["a": slow, "b": quick, "c": slow]).compactMapValues { $0[path]?.bytes }
    }

    try await eventually { await bytes() == ["a": 5, "b": 1, "c": 5] }
    release.signal()
    try await eventually { await bytes() == ["a": 9, "b": 1, "c": 9] }
  }

  @Test func `the machine has a capacity, also before the root directory exists`() throws {
    let info = try MachineInfo.read(rootDirectory: "/tmp/no/such/directory")

    #expect(["cpu", "memory", "ephemeral-storage"].allSatisfy { info.capacity[$0]?.sign == 1 })
    #expect(!info.system.kernelVersion.isEmpty && info.system.operatingSystem == "linux")
  }
}
