import Glibc
import KubeObject
import KubeTypes
import Logging
import TestSupport
import Testing
import VolumeManager

@testable import PodEnvironment

/// Has each volume ready at once, at one path.
private struct ReadyVolumes: VolumeService {
  var path: String

  func target(of use: VolumeUse) -> (path: String, needsOwnership: Bool) { (path, true) }
  func request(_ use: VolumeUse) {}
  func progress(of use: VolumeUse, timeout: Duration) -> VolumeProgress { .done }
  func release(podUID: String, timeout: Duration) -> VolumeProgress { .done }
  func usage(at path: String, podUID: String) -> VolumeUsage? { nil }
  func recordSetUp(plugin: String, hasFailed: Bool, _ duration: Duration) {}
  func metrics(others: [String: Int]) -> [UInt8] { [] }
}

struct LocalVolumeUpgradeTests {
  /// 0.3.0 recorded the directory's own path.
  @Test func aRunningPodsDirectoryBecomesItsBindMountWithoutAChangeOfOwner() async throws {
    let (scratch, api) = (Scratch(), FakeAPI())
    let (own, mount) = ("data", "pods/u1/volumes/kubernetes.io~local-volume/pv")
    let (ownPath, mountPath) = (try scratch.directory(own).path, try scratch.directory(mount).path)
    let pod = try makePod(
      volume: "persistentVolumeClaim: {claimName: data}", more: "securityContext: {fsGroup: 1234}")
    let claim =
      "{metadata: {name: data, namespace: shop, uid: c}, spec: {volumeName: pv}, status: {phase: Bound}}"
    api.put(try PersistentVolumeClaim(yaml: claim))
    api.put(
      try PersistentVolume(
        yaml: "{metadata: {name: pv}, spec: {claimRef: {uid: c}, local: {path: \(ownPath)}}}"))
    _ = try PodDirectory(root: scratch.path, uid: "u1", mounter: FakeMounter())
      .createVolume("v", .nodePath(NodePath(ownPath, type: .local)))
    var settings = PodEnvironment.Settings(nodeName: "n1")
    settings.rootDirectory = scratch.path
    let environment = PodEnvironment(
      settings: settings, source: api, mounter: FakeMounter(), volumes: ReadyVolumes(path: mountPath),
      timeout: .seconds(30), logger: Logger(label: "test"))

    try await environment.setUpVolumes(of: pod)

    try await eventually { scratch.text("pods/u1/ready/v")?.hasSuffix(" rw \(mountPath)\n") == true }
    #expect(scratch.status(mount)?.permissions == 0o755)
  }
}
