import KubeObject
import KubeTypes
import Kubelet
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

  @Test func `volumes that are slow to measure hold nothing up`() async {
    let (release, releaser) = AsyncStream<Void>.makeStream()
    let figures = ["v": ResourceUsage.Disk(bytes: 1, inodes: 1)]
    let meter = VolumeMeter(timeout: .milliseconds(1)) { _ in
      for await _ in release {}
      return figures
    }

    #expect(await meter.usage(of: ["u1"]).isEmpty)
    releaser.finish()
    while await meter.usage(of: ["u1"]).isEmpty { await Task.yield() }
    #expect(await meter.usage(of: ["u1"])["u1"]?["v"]?.bytes == 1)
  }

  @Test func `the machine has a capacity, also before the root directory exists`() throws {
    let info = try MachineInfo.read(rootDirectory: "/tmp/no/such/directory")

    #expect(["cpu", "memory", "ephemeral-storage"].allSatisfy { info.capacity[$0]?.sign == 1 })
    #expect(!info.system.kernelVersion.isEmpty && info.system.operatingSystem == "linux")
  }
}
