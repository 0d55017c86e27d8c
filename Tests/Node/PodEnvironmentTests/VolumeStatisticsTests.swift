import Glibc
import KubeObject
import KubeTypes
import Logging
import Synchronization
import TestSupport
import Testing
import VolumeManager

@testable import PodEnvironment

/// Has each volume ready at once, in the directory that its export names. Measurements hang until `gate` ends,
/// and no volume is ever released.
private final class HangingVolumes: VolumeService {
  let gate = AsyncStream<Void>.makeStream()
  let measured = Mutex<[String]>([])
  private let opening: Task<Void, Never>

  init() { opening = Task { [stream = gate.stream] in for await _ in stream {} } }

  func usage(at path: String, podUID: String) async -> VolumeUsage? {
    measured.withLock { $0.append(path) }
    await opening.value
    return VolumeUsage()
  }

  func target(of use: VolumeUse) -> (path: String, needsOwnership: Bool) {
    (String(use.location.drop { $0 != "/" }), false)
  }

  func request(_ use: VolumeUse) {}
  func progress(of use: VolumeUse, timeout: Duration) -> VolumeProgress { .done }
  func release(podUID: String, timeout: Duration) -> VolumeProgress { .failed("the driver is away") }
  func recordSetUp(plugin: String, hasFailed: Bool, _ duration: Duration) {}
  func metrics(others: [String: Int]) -> [UInt8] { [] }
}

struct VolumeStatisticsTests {
  @Test func anEmptyDirIsRemovedWhileADriverHoldsUpOtherVolumes() async throws {
    let scratch = Scratch()
    var settings = PodEnvironment.Settings(nodeName: "n1")
    settings.rootDirectory = scratch.path
    let environment = PodEnvironment(
      settings: settings, source: FakeAPI(), mounter: FakeMounter(), volumes: HangingVolumes(),
      timeout: .seconds(30), logger: Logger(label: "test"))
    try await environment.setUpVolumes(
      of: makePod("containers: [{name: c, volumeMounts: [{name: v}]}], volumes: [{name: v, emptyDir: {}}]"))
    let path = scratch.path + "/pods/u1/volumes/kubernetes.io~empty-dir/v"
    #expect(stat(path: path) != nil)

    await #expect(throws: PodEnvironmentError.self) { try await environment.tearDownVolumes(podUID: "u1") }

    #expect(stat(path: path) == nil)
    withExtendedLifetime(scratch) {}
  }

  @Test(.timeLimit(.minutes(1))) func theWaitEndsWithTheLastMeasurement() async throws {
    let (scratch, service) = (Scratch(), HangingVolumes())
    var settings = PodEnvironment.Settings(nodeName: "n1")
    settings.rootDirectory = scratch.path
    let environment = PodEnvironment(
      settings: settings, source: FakeAPI(), mounter: FakeMounter(), volumes: service, timeout: .seconds(30),
      logger: Logger(label: "test"))
    let volume = "{name: v, nfs: {server: s, path: \(try scratch.directory("export").path)}}"
    try await environment.setUpVolumes(
      of: makePod("containers: [{name: c, volumeMounts: [{name: v}]}], volumes: [\(volume)]"))

    async let statistics = environment.volumeStatistics(timeout: .seconds(120))
    try await eventually { service.measured.withLock { $0.count } == 1 }
    service.gate.continuation.finish()

    let measured = await statistics
    #expect(measured.map(\.volume) == ["v"])
    withExtendedLifetime(scratch) {}
  }

  @Test func aPodHasFourMeasurementsAtATimeAndOneForEachPath() async throws {
    let (scratch, service) = (Scratch(), HangingVolumes())
    var settings = PodEnvironment.Settings(nodeName: "n1")
    settings.rootDirectory = scratch.path
    let environment = PodEnvironment(
      settings: settings, source: FakeAPI(), mounter: FakeMounter(), volumes: service, timeout: .seconds(30),
      logger: Logger(label: "test"))
    let mounts = (0..<20).map { "{name: v\($0)}" }.joined(separator: ", ")
    let volumes = try (0..<20).map {
      "{name: v\($0), nfs: {server: s, path: \(try scratch.directory("\($0 / 2)").path)}}"
    }
    try await environment.setUpVolumes(
      of: makePod(
        "containers: [{name: c, volumeMounts: [\(mounts)]}], volumes: [\(volumes.joined(separator: ", "))]"))

    #expect(await environment.volumeStatistics().isEmpty)
    try await eventually { service.measured.withLock { $0.count } >= 4 }
    #expect(await environment.pods["u1"]?.unmeasured.count == 6)
    service.gate.continuation.finish()

    try await eventually { await environment.pods["u1"]?.measuringTasks == 0 }
    #expect(service.measured.withLock { $0.count } == 10)
    #expect(await environment.volumeStatistics().count == 20)
    withExtendedLifetime(scratch) {}
  }
}
