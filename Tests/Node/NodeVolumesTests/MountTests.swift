import CLinux
import FoundationEssentials
import Glibc
import Host
import KubeClient
import KubeObject
import KubeTypes
import Logging
import NIOCore
import NIOPosix
import Testing
import VolumeManager

@testable import NodeVolumes

/// Runs the body on a thread whose mounts nobody else sees, and that end with it. Nil if that is not allowed.
private func inPrivateMounts<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws
  -> Value?
{
  try await BlockingThread.run { () throws -> Value? in
    let newMountNamespace: Int32 = 0x20000
    guard tern_unshare(newMountNamespace) == 0, mount(nil, "/", nil, UInt(MS_REC | MS_PRIVATE), nil) == 0
    else { return nil }
    return try body()
  }
}

extension Trait where Self == ConditionTrait {
  fileprivate static var needsMounts: Self {
    .enabled("needs root") { try await inPrivateMounts({ true }) != nil }
  }
}

final class MountTests: Sendable {
  private let root: String

  /// `link` leads to the kubelet's directory.
  init() {
    var template = Array("/tmp/tern-mounts-XXXXXX".utf8CString)
    root = template.withUnsafeMutableBufferPointer { String(cString: mkdtemp($0.baseAddress!)) }
    precondition(mkdir(root + "/real", 0o700) == 0 && symlink("real", root + "/link") == 0)
  }

  deinit { try? FileManager.default.removeItem(atPath: root) }

  /// An open directory keeps a tmpfs busy, as a call that waits for a dead server does an export.
  @Test(.needsMounts, arguments: [true, false])
  func onlyAnExportIsUnmountedWhileItIsBusy(isExport: Bool) async throws {
    let path = root + "/real"
    let record = isExport ? VolumeRecord(nfs: "pv", podUID: "u") : VolumeRecord(local: "pv", isBlock: false)

    let outcome = try await inPrivateMounts { () throws -> (isRefused: Bool, isMounted: Bool) in
      precondition(mount("tmpfs", path, "tmpfs", 0, nil) == 0)
      let user = open(path, O_RDONLY | O_CLOEXEC)
      defer { close(user) }
      let isRefused = (try? BuiltInMounts.unmountOnThisThread(path, of: record)) == nil
      return (isRefused, try BuiltInMounts.isMountedOnThisThread(path))
    }

    let (isRefused, isMounted) = try #require(outcome)
    #expect(isRefused != isExport)
    #expect(isMounted != isExport)
  }

  @Test(.needsMounts) func aDirectoryIsBoundWithTheMountsBelowItWhichOutlastThePod() async throws {
    let mounts = BuiltInMounts(layout: VolumeLayout(root: root + "/real", nodeName: "n"))
    let (record, disk) = (VolumeRecord(local: "pv", isBlock: false), root + "/disk")
    let target = mounts.layout.targetPath(record, "u")
    try mounts.layout.recordPublication(record, "u")
    try VolumeLayout.makeDirectories(disk)

    let states = try await inPrivateMounts { () throws -> [[Bool]] in
      precondition(
        mount("tmpfs", disk, "tmpfs", 0, nil) == 0 && mount(nil, disk, nil, UInt(MS_SHARED), nil) == 0)
      precondition(
        mkdir(disk + "/below", 0o700) == 0 && mount("tmpfs", disk + "/below", "tmpfs", 0, nil) == 0)
      let paths = [target, target + "/below", disk + "/below"]
      try mounts.bindOnThisThread(disk, at: target)
      let published = try paths.map(BuiltInMounts.isMountedOnThisThread)
      try mounts.unpublishOnThisThread(record, podUID: "u")
      return [published, try paths.map(BuiltInMounts.isMountedOnThisThread)]
    }

    #expect(states == [[true, true, true], [false, false, true]])
  }

  @Test(.needsMounts) func aMountIsFoundThroughALinkedKubeletDirectory() async throws {
    let layout = VolumeLayout(root: root + "/link", nodeName: "n")
    let record = VolumeRecord(nfs: "pv", podUID: "u")
    let target = layout.targetPath(record, "u")
    try layout.recordPublication(record, "u")

    let isMounted = try await inPrivateMounts {
      precondition(mount("tmpfs", target, "tmpfs", 0, nil) == 0)
      return try BuiltInMounts.isMountedOnThisThread(target)
    }

    #expect(isMounted == true)
    #expect(try BuiltInMounts.isMountedOnThisThread(target) == false)
  }

  @Test func driversGetALinkedKubeletDirectoryByItsConfiguredName() async throws {
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    // Nothing is sent, as no driver registers.
    let config = KubeConfig(server: ServerAddress(host: "127.0.0.1", port: 1, isSecure: false))
    let client = try KubeClient(config, group: loop)
    defer { client.close() }
    let volume = Volume(try YAML.parse(Array("{name: v, csi: {driver: d}}".utf8)))
    let pod = Pod.with { $0.metadata.uid = "u" }
    let use = try #require(VolumeUse(inline: volume, of: pod))

    let volumes = try NodeVolumes(
      root: root + "/link", nodeName: "n", client: client, on: loop, logger: Logger(label: "test"))
    let target = await volumes.target(of: use)

    #expect(target.path == "\(root)/link/pods/u/volumes/kubernetes.io~csi/v/mount")
    #expect(volumes.registryDirectory == "\(root)/link/plugins_registry")
    #expect(FileManager.default.fileExists(atPath: root + "/real/plugins_registry"))
  }
}
