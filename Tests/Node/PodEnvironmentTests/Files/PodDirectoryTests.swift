import CLinux
import Foundation
import KubeObject
import KubeTypes
import Synchronization
import Testing

@testable import PodEnvironment

/// Runs the body on a thread whose mounts nobody else sees, and that end with it. Returns false if that is not allowed.
private func inPrivateMounts(_ body: @escaping @Sendable () throws -> Void) async throws -> Bool {
  try await withCheckedThrowingContinuation { continuation in
    Thread.detachNewThread {
      let newMountNamespace: Int32 = 0x20000
      guard tern_unshare(newMountNamespace) == 0, mount(nil, "/", nil, UInt(MS_REC | MS_PRIVATE), nil) == 0
      else {
        return continuation.resume(returning: false)
      }
      continuation.resume(with: Result(catching: body).map { true })
    }
  }
}

extension Trait where Self == ConditionTrait {
  fileprivate static var needsMounts: Self { .enabled("needs root") { try await inPrivateMounts {} } }
}

struct PodDirectoryTests {
  private let scratch = Scratch()

  private func directory(_ mounter: any Mounter) throws -> PodDirectory {
    try PodDirectory(root: scratch.path, uid: "u1", mounter: mounter)
  }

  private func plans(_ mounts: String, _ volumes: [String: ReadyVolume]) throws -> [MountPlan] {
    let pod = try makePod("containers: [{name: c, volumeMounts: [\(mounts)]}]")
    let container = pod.spec.containers[0]
    let variables = try ContainerVariables(
      of: container, downwardAPI: DownwardAPI(pod: pod), objects: SourceCache(for: pod), files: [:])
    return try MountPlan.all(of: container, volumes: volumes, variables: variables)
  }

  @Test func hostPathsAreCheckedOrCreated() throws {
    func create(_ name: String, _ type: NodePath.PathType) -> String? {
      failure {
        try directory(FakeMounter()).createVolume(
          "v", .nodePath(NodePath("\(scratch.path)/\(name)", type: type)))
      }
    }
    #expect(create("a/b", .unchecked) == nil && scratch.status("a") == nil)
    #expect(create("a/b", .local) == "path \"\(scratch.path)/a/b\" does not exist")
    #expect(create("a/b", .directoryOrCreate) == nil && scratch.status("a/b")?.permissions == 0o755)
    #expect(create("a/f", .fileOrCreate) == nil && scratch.status("a/f")?.permissions == 0o644)
    #expect(create("a/f", .directory) == "hostPath type check failed: \(scratch.path)/a/f is not a directory")
    #expect(create("a/b", .fileOrCreate) == "hostPath type check failed: \(scratch.path)/a/b is not a file")
  }

  @Test func aVolumeIsTrustedOnlyUntilTheMachineRestarts() throws {
    let directory = try directory(FakeMounter())
    let plan = try VolumePlan.all(of: makePod(volume: "configMap: {name: config}"), allocatable: [:])[0]
    #expect(directory.existingVolumes([plan]) == [nil])

    let volume = try directory.createVolume("v", .projected(.configMap, .disk, makePayload(["a": "1"])))
    #expect(directory.existingVolumes([plan]) == [volume])

    try scratch.write("0123 ro \(volume.path)\n", to: "pods/u1/ready/v")
    #expect(directory.existingVolumes([plan]) == [nil])
  }

  @Test func aReadOnlyVolumeGetsMountPointsForWhatIsNestedInIt() throws {
    let directory = try directory(FakeMounter())
    let outer = try directory.createVolume("o", .projected(.configMap, .disk, makePayload(["a": "1"])))
    let inner = try directory.createVolume("i", .emptyDir(.disk, nil))
    let hosts = ContainerMount(hostPath: try directory.writeHostsFile([]), containerPath: "/etc/hosts")

    _ = try directory.prepare(
      plans("{name: o, mountPath: /etc/}, {name: i, mountPath: /etc/x/y}", ["o": outer, "i": inner]),
      container: "c",
      adding: [hosts])

    #expect(
      stat(path: outer.path + "/x/y")?.type == S_IFDIR && stat(path: outer.path + "/hosts")?.type == S_IFREG)
    #expect(stat(path: inner.path)?.permissions == 0o777)
  }

  @Test func aSubPathOfAProjectedVolumeChangesOnlyWithItsContainer() throws {
    let directory = try directory(FakeMounter())
    let volume = try directory.createVolume(
      "v", .projected(.configMap, .disk, makePayload(["a": "1", "d/b": "2", "gone": "3"])))
    let specs = ["a", "d", "gone", "late"].map { "{name: v, mountPath: /\($0), subPath: \($0)}" }
    let plans = try plans(specs.joined(separator: ", "), ["v": volume])
    func texts(_ mounts: [ContainerMount]) -> [String?] {
      zip(mounts, ["", "/b", "", ""]).map { try? PodDirectory.nodeFile($0.hostPath + $1) }
    }
    let first = try directory.prepare(plans, container: "c", adding: [])

    try directory.update(volume, with: makePayload(["a": "4", "d/b": "5", "late": "6"]))

    #expect(texts(first) == ["1", "2", "3", nil])
    #expect(stat(path: first[3].hostPath)?.type == S_IFDIR)
    #expect(texts(try directory.prepare(plans, container: "c", adding: [])) == ["4", "5", nil, "6"])
  }

  @Test(.needsMounts) func aSubPathOfASecretStaysInMemoryAndCanBeMountedAfterAnUpdate() async throws {
    try scratch.write("", to: "target")
    let seen = Mutex<(text: String?, status: stat?)>((nil, nil))
    _ = try await inPrivateMounts {
      let directory = try directory(LinuxMounter())
      let volume = try directory.createVolume(
        "v", .projected(.secret, .memory(bytes: nil), makePayload(["a": "1"], mode: 0o400, group: 1234)))
      let mounts = try directory.prepare(
        plans("{name: v, mountPath: /a, subPath: a}", ["v": volume]), container: "c", adding: [])

      try directory.update(volume, with: makePayload(["a": "2"]))
      try LinuxMounter().bind(
        OpenFile(path: mounts[0].hostPath, flags: O_RDONLY), at: scratch.path + "/target")

      seen.withLock { $0 = (scratch.text("target"), scratch.status("target")) }
      try directory.removeVolumes()
    }
    let (text, status) = seen.withLock { $0 }
    #expect(text == "1" && status?.permissions == 0o440 && status?.st_gid == 1234)
    #expect(status?.st_dev != scratch.status(".")?.st_dev)
    #expect(try scratch.directory("pods/u1").names().isEmpty)
  }

  @Test(.needsMounts) func aVolumeInMemoryHasItsSizeAndGroup() async throws {
    let result = Mutex<(bytes: UInt, status: stat?)>((0, nil))
    _ = try await inPrivateMounts {
      let directory = try directory(LinuxMounter())
      let content = VolumeContent.emptyDir(.memory(bytes: 1 << 20), GroupOwnership(group: 1234))
      _ = try directory.createVolume("v", content)
      let volume = try directory.createVolume("v", content)
      var space = statvfs()
      statvfs(volume.path, &space)
      result.withLock { $0 = (space.f_blocks * space.f_frsize, stat(path: volume.path)) }
      try directory.remove()
    }
    let (bytes, status) = result.withLock { $0 }
    #expect(bytes == 1 << 20 && status?.st_gid == 1234 && status?.permissions == 0o3777)
    #expect(scratch.status("pods/u1") == nil)
  }

  @Test(.needsMounts) func aSubPathStaysWhatItWasWhenItWasResolved() async throws {
    try scratch.write("inside", to: "volume/sub/file")
    try scratch.write("outside", to: "node/file")
    let seen = Mutex<[String?]>([])
    _ = try await inPrivateMounts {
      let directory = try directory(LinuxMounter())
      let plans = try plans(
        "{name: v, mountPath: /a, subPath: sub}, {name: v, mountPath: /b, subPath: sub/file}",
        ["v": ReadyVolume(path: scratch.path + "/volume")])
      _ = try directory.prepare(plans, container: "c", adding: [])
      let mounts = try directory.prepare(plans, container: "c", adding: [])
      rename(scratch.path + "/volume/sub", scratch.path + "/volume/moved")
      scratch.link("volume/sub", to: "../node")
      let texts = try [mounts[0].hostPath + "/file", mounts[1].hostPath].map(PodDirectory.nodeFile)
      let refusal = failure { try directory.prepare(plans, container: "c", adding: []) }
      seen.withLock { $0 = texts + [refusal] }
      try directory.remove()
    }
    let refusal =
      "failed to prepare subPath for volumeMount \"v\" of container \"c\": a symbolic link leads out of the volume"
    #expect(seen.withLock { $0 } == ["inside", "inside", refusal])
    #expect(scratch.text("volume/moved/file") == "inside" && scratch.status("pods/u1") == nil)
  }

  @Test(.needsMounts) func removalNeverReachesThroughAMount() async throws {
    try scratch.write("precious", to: "node/file")
    _ = try scratch.directory("node/below")
    let peerSurvives = Mutex(false)
    _ = try await inPrivateMounts {
      // A privileged container has mounted a shared directory of the same file system into its emptyDir.
      let (node, mounter) = (scratch.path + "/node", LinuxMounter())
      let volume = try directory(mounter).createVolume("v", .emptyDir(.disk, nil))
      let target = try OpenFile.makeDirectories(volume.path + "/a/b", mode: 0o755).path
      guard mount(node, node, nil, UInt(MS_BIND), nil) == 0, mount(nil, node, nil, UInt(MS_SHARED), nil) == 0,
        mount("tmpfs", node + "/below", "tmpfs", 0, nil) == 0,
        mount(node, target, nil, UInt(MS_BIND | MS_REC), nil) == 0
      else { throw PodEnvironmentError.system("mount", target) }

      try directory(mounter).remove()
      peerSurvives.withLock { $0 = mounter.isMemoryMounted(at: node + "/below") }
    }
    #expect(scratch.text("node/file") == "precious" && scratch.status("pods/u1") == nil)
    #expect(peerSurvives.withLock { $0 })
  }

  @Test(.needsMounts) func anEmptyMountPointDoesNotPassForItsVolume() async throws {
    let target = try scratch.directory("pods/u1/volumes/kubernetes.io~csi/pv/mount").path
    let plans = try VolumePlan.all(
      of: makePod(volume: "persistentVolumeClaim: {claimName: c}"), allocatable: [:])
    let directory = try directory(LinuxMounter())
    let whileMounted = Mutex<[ReadyVolume?]>([])

    _ = try await inPrivateMounts {
      try LinuxMounter().mountMemory(at: target, bytes: nil)
      _ = try directory.createVolume("v", .nodePath(NodePath(target, type: .local)))
      whileMounted.withLock { $0 = directory.existingVolumes(plans) }
    }

    #expect(whileMounted.withLock { $0 } == [ReadyVolume(path: target, isMounted: true)])
    #expect(directory.existingVolumes(plans) == [nil])
  }

  @Test func aNodesDirectoryDoesNotPassForAMountBecauseOfItsName() throws {
    let path = try scratch.directory("backup/volumes/kubernetes.io~nfs/data").path
    let plans = try VolumePlan.all(
      of: makePod(volume: "persistentVolumeClaim: {claimName: c}"), allocatable: [:])
    let directory = try directory(FakeMounter())

    _ = try directory.createVolume("v", .nodePath(NodePath(path, type: .local)))

    #expect(directory.existingVolumes(plans) == [ReadyVolume(path: path)])
  }

  @Test func podsThatCannotBeListedAreNotTakenForNone() throws {
    let root = try scratch.directory("kubelet").path
    #expect(try PodDirectory.uids(root: root) == [])

    symlink("pods", root + "/pods")

    #expect(throws: PodEnvironmentError.self) { try PodDirectory.uids(root: root) }
  }

  @Test func aFileDoesNotPassForARawBlockVolume() throws {
    try scratch.write("", to: "target")
    let pod = try makePod(
      "containers: [{name: c, volumeDevices: [{name: v}]}], volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]"
    )
    let directory = try directory(FakeMounter())

    _ = try directory.createVolume("v", .nodePath(NodePath(scratch.path + "/target", type: .unchecked)))

    #expect(directory.existingVolumes(try VolumePlan.all(of: pod, allocatable: [:])) == [nil])
  }

  @Test(.needsMounts) func storageThatRefusesANewGroupIsUsedAsItIs() async throws {
    let path = try scratch.directory("volume").path
    let areRefused = Mutex<[Bool]>([])

    _ = try await inPrivateMounts {
      precondition(mount("tmpfs", path, "tmpfs", UInt(MS_RDONLY), nil) == 0)
      for accepts in [true, false] {
        let problem = failure {
          try GroupOwnership(group: 1234, acceptsRefusal: accepts).apply(to: OpenFile(path: path))
        }
        areRefused.withLock { $0.append(problem != nil) }
      }
    }

    #expect(areRefused.withLock { $0 } == [false, true])
  }

  @Test func aMountedVolumeWithoutLabelsIsNotRelabelled() throws {
    let directory = try directory(FakeMounter())
    let own = try directory.createVolume("o", .emptyDir(.disk, nil))
    let export = ReadyVolume(path: directory.path + "/volumes/kubernetes.io~nfs/e", isMounted: true)

    let mounts = try directory.prepare(
      plans("{name: o, mountPath: /o}, {name: e, mountPath: /e}", ["o": own, "e": export]), container: "c",
      adding: [])

    #expect(mounts.map(\.keepsLabels) == [false, true])
  }
}
