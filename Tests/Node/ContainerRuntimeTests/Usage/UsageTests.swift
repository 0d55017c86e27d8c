import Dispatch
import Glibc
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
      await meter.usage(["a": [slow], "b": [quick], "c": [slow]]).compactMapValues { $0[path]?.bytes }
    }

    try await eventually { await bytes() == ["a": 5, "b": 1, "c": 5] }
    release.signal()
    try await eventually { await bytes() == ["a": 9, "b": 1, "c": 9] }
  }

  @Test func `a scan of descriptors that hangs does not hold up the pod's directories`() async throws {
    let release = DispatchSemaphore(value: 0)
    let (volume, deleted) = (StoragePath(.emptyDir(name: "v"), "/v"), StoragePath(.deletedOnNodeDisk, ""))
    let hanging: StorageMeter.Walk = { _ in
      release.wait()
      release.signal()
      return [deleted: .init(bytes: 9)]
    }
    let quick: StorageMeter.Walk = { _ in [volume: .init(bytes: 1)] }
    let meter = StorageMeter(timeout: .milliseconds(1))
    let bytes: @Sendable () async -> [StoragePath: Int]? = {
      await meter.usage(["a": [hanging, quick]])["a"]?.mapValues(\.bytes)
    }

    try await eventually { await bytes() == [volume: 1] }
    release.signal()
    try await eventually { await bytes() == [volume: 1, deleted: 9] }
  }

  @Test func `a deleted file counts once for those who hold it open, on its own disk`() throws {
    var template = Array("/tmp/tern-deleted-XXXXXX".utf8CString)
    let file = mkstemp(&template)
    try #require(file >= 0 && posix_fallocate(file, 0, 16 << 20) == 0)
    let copy = dup(file)
    defer { for descriptor in [file, copy] { close(descriptor) } }
    let device = Files.device("/tmp")
    // Other tests of this process hold deleted files too, but only small ones.
    func counts(node: UInt?, images: UInt?, limit: Int = 100_000) -> [Int] {
      let found = DeletedFiles(
        heldBy: [getpid(), getpid()], nodeDevice: node, imageDevice: images, limit: limit)
      return [found.onNodeDisk, found.onImageDisk].map { $0.bytes / (16 << 20) }
    }
    #expect(counts(node: device, images: nil) == [0, 0])

    unlink(template)

    #expect(counts(node: device, images: device) == [1, 0])
    #expect(counts(node: nil, images: device) == [0, 1])
    #expect(counts(node: device, images: nil, limit: 1) == [0, 0])
  }

  @Test func `the machine has a capacity, also before the root directory exists`() throws {
    let info = try MachineInfo.read(rootDirectory: "/tmp/no/such/directory")

    #expect(["cpu", "memory", "ephemeral-storage"].allSatisfy { info.capacity[$0]?.sign == 1 })
    #expect(!info.system.kernelVersion.isEmpty && info.system.operatingSystem == "linux")
  }
}
