import FoundationEssentials
import Glibc
import HTTP2
import Host
import KubeObject
import KubeTypes
import Programs
import Synchronization
import Testing
import VolumeManager

@testable import NodeVolumes

final class VolumeFilesTests: Sendable {
  private let root: String

  init() {
    var template = Array("/tmp/tern-volumes-XXXXXX".utf8CString)
    root = template.withUnsafeMutableBufferPointer { String(cString: mkdtemp($0.baseAddress!)) }
  }

  deinit { try? FileManager.default.removeItem(atPath: root) }

  private var layout: VolumeLayout { VolumeLayout(root: root, nodeName: "n") }

  private func use(_ source: String) throws -> VolumeUse {
    let volume = PersistentVolume(try YAML.parse(Array("{metadata: {name: pv}, spec: {\(source)}}".utf8)))
    let pod = Pod.with { $0.metadata.uid = "u" }
    return try #require(VolumeUse(volume, claim: ObjectKey(name: "c"), isReadOnly: false, for: pod))
  }

  /// Returns the command lines. `blkid` prints `signatures`, the others fail with `failure`, and none is really run.
  private func commands(
    signatures: String = "", failure: Program.Failure? = nil, _ body: (BuiltInMounts) async throws -> Void
  ) async throws -> [String] {
    let lines = Mutex<[String]>([])
    var mounts = BuiltInMounts(layout: layout)
    mounts.isInstalled = { $0 != "fsck.xfs" }
    mounts.run = { program, arguments in
      guard program != "blkid" else { return signatures }
      lines.withLock { $0.append(([program] + arguments).joined(separator: " ")) }
      if let failure { throw failure }
      return ""
    }
    try await body(mounts)
    return lines.withLock { $0 }
  }

  @Test(arguments: [
    VolumeRecord(driver: "d", handle: "a/b", name: "pv"), VolumeRecord(local: "pv", isBlock: false),
    VolumeRecord(driver: "d", handle: "h", name: "pv", isBlock: true),
  ])
  func whatIsRecordedIsFoundUntilItIsRemoved(record: VolumeRecord) throws {
    try layout.recordStage(record)
    try layout.recordPublication(record, "u")
    #expect(try layout.found() == [FoundVolume(record, podUID: nil), FoundVolume(record, podUID: "u")])

    try layout.removePublication(record, "u")
    #expect(try layout.found() == [FoundVolume(record, podUID: nil)])
    try layout.removeStage(record)
    #expect(try layout.found() == [])
  }

  @Test func aRecordThatWasHalfWrittenDoesNotKeepItsVolume() throws {
    let record = VolumeRecord(driver: "d", handle: "h", name: "pv")
    try layout.recordPublication(record, "u")
    try SmallFile.replace(
      root + "/pods/u/volumes/kubernetes.io~csi/pv/vol_data.json.new", with: [], mode: 0o600)

    try layout.removePublication(record, "u")

    #expect(try layout.found() == [])
  }

  @Test func dataThatADriverLeavesIsNotDeleted() throws {
    let record = VolumeRecord(driver: "d", handle: "h", name: "pv")
    try layout.recordPublication(record, "u")
    try VolumeLayout.makeDirectories(layout.targetPath(record, "u") + "/data")

    #expect(throws: FileError.self) { try layout.removePublication(record, "u") }
    #expect(try layout.found() == [FoundVolume(record, podUID: "u")])
  }

  @Test func anExportIsMountedWithItsOptions() async throws {
    let use = try use("nfs: {server: 'fd00::1', path: /x, readOnly: true}, mountOptions: [hard, vers=4.1]")
    let lines = try await commands { try await $0.publish(use) }
    let target = root + "/pods/u/volumes/kubernetes.io~nfs/pv"
    #expect(lines == ["mount -t nfs -o hard,vers=4.1,ro -- [fd00::1]:/x \(target)"])
  }

  @Test(arguments: [
    ("", 1 << 20, true), ("", 1, false), ("PTTYPE=gpt", 1 << 20, false), ("TYPE=xfs", 1 << 20, false),
  ])
  func onlyAReadableDeviceWithoutASignatureIsFormatted(signatures: String, size: Int, isFormatted: Bool)
    async throws
  {
    let (device, use) = (root + "/device", try use("local: {path: /d}"))
    try SmallFile.replace(device, with: [UInt8](repeating: 1, count: size))

    let lines = try await commands(signatures: signatures) {
      _ = try? await $0.prepareFileSystem(on: device, for: use)
    }

    #expect(lines == (isFormatted ? ["mkfs.ext4 -q -m0 \(device)"] : []))
  }

  @Test(arguments: [("", "ext3"), ("ro", "")]) func aFileSystemIsCheckedUnlessItIsReadOnly(
    option: String, checked: String
  )
    async throws
  {
    let use = try use("local: {path: /d, fsType: ext4}, mountOptions: [\(option)]")

    let lines = try await commands(signatures: "TYPE=ext3") { mounts in
      let type = try await mounts.prepareFileSystem(on: "/d", for: use)
      #expect(type == "ext4")
    }

    #expect(lines == (checked.isEmpty ? [] : ["fsck.\(checked) -a /d"]))
  }

  @Test(arguments: [("exit 1", true), ("exit 4", false), ("exit 8", true), ("kill -9 $$", false)])
  func aFileSystemWithErrorsLeftIsNotMounted(script: String, isMounted: Bool) async throws {
    let use = try use("local: {path: /d}")
    let failure = await #expect(throws: Program.Failure.self) { try await Program("sh").run(["-c", script]) }

    _ = try await commands(signatures: "TYPE=ext4", failure: failure) { mounts in
      let type = try? await mounts.prepareFileSystem(on: "/d", for: use)
      #expect((type != nil) == isMounted)
    }
  }

  @Test func onlyThePodWithTheOldestMountOfADirectoryIsItsFirst() {
    let mounts = [
      ("/x", "z", "pv"), ("/y", "a", "other"), ("/x", "b", "pv"), ("/x", "c", "twin"), ("/x", "z", "twin"),
    ]
    let lines = mounts.map {
      "9 1 8:1 \($0) /k/pods/\($1)/volumes/kubernetes.io~local-volume/\($2) rw - ext4 /d rw"
    }

    let table = LocalMountTable(
      Array((["8 1 8:1 /x /mnt rw - ext4 /d rw"] + lines).joined(separator: "\n").utf8))

    #expect(mounts.map { table.hasEarlierPod(than: $1, on: $2) } == [false, false, true, true, false])
  }

  @Test func aDeviceIsNotFormattedForAReadOnlyMount() async throws {
    let (device, use) = (root + "/device", try use("local: {path: /d}, mountOptions: [ro]"))
    try SmallFile.replace(device, with: [UInt8](repeating: 0, count: 1 << 20))

    let lines = try await commands { mounts in
      await #expect(throws: VolumeCall.Failure.self) {
        try await mounts.prepareFileSystem(on: device, for: use)
      }
    }

    #expect(lines == [])
  }

  @Test(arguments: [
    ("ext4", "resize2fs /d"), ("xfs", "xfs_growfs -d /m"), ("btrfs", "btrfs filesystem resize max /m"),
    ("vfat", "a file system of type vfat cannot be expanded while mounted"),
  ])
  func aFileSystemIsGrownByItsOwnProgram(type: String, outcome: String) async throws {
    var refusals: [String] = []
    let lines = try await commands(signatures: "DEVNAME=/d\nTYPE=\(type)\n") {
      do { try await $0.growFileSystem(on: "/d", mountedAt: "/m") } catch {
        refusals.append(VolumeCall.Failure(error).message)
      }
    }
    #expect(lines + refusals == [outcome])
  }

  @Test func aPodWithADamagedRecordKeepsItsStage() throws {
    let record = VolumeRecord(driver: "d", handle: "h", name: "pv")
    let directory = root + "/pods/u/volumes/kubernetes.io~csi/pv"
    try layout.recordStage(record)
    try layout.recordPublication(record, "u")
    try SmallFile.replace(directory + "/vol_data.json", with: Array("{".utf8))

    var warnings: [String] = []
    let found = try layout.found { warnings.append($0) }

    #expect(found == [FoundVolume(record, podUID: nil), FoundVolume(record, podUID: "u")])
    #expect(warnings == [directory])
  }

  @Test(arguments: [true, false])
  func onlyTheStageOfARawBlockVolumeIsRemovedWithItsFiles(isBlock: Bool) throws {
    let record = VolumeRecord(driver: "d", handle: "h", name: "pv", isBlock: isBlock)
    try layout.recordStage(record)
    try SmallFile.replace(layout.stagingPath(record) + "/note", with: [1])

    try? layout.removeStage(record)

    #expect(try layout.found().isEmpty == isBlock)
    #expect(FileManager.default.fileExists(atPath: layout.stagingPath(record) + "/note") == !isBlock)
  }

  @Test(arguments: [true, false]) func aCallThatWasNeverSentHasChangedNothing(isUnsent: Bool) {
    #expect(VolumeCall.Failure(GRPCStatus(.unavailable, isUnprocessed: isUnsent)).isFinal == isUnsent)
  }

  @Test func aDirectoryThatCannotBeListedIsNotTakenForAnEmptyOne() throws {
    try VolumeLayout.makeDirectories(root + "/pods/u")
    try SmallFile.replace(root + "/pods/stray", with: [])
    #expect(try layout.found() == [])

    symlink("volumes", root + "/pods/u/volumes")

    let error = #expect(throws: FileError.self) { try self.layout.found() }
    #expect(error?.code == ELOOP)
  }

  @Test func inventedDriversAddNoSeries() {
    let found = ["a", "b"].map { FoundVolume(VolumeRecord(driver: $0, handle: "h", name: $0), podUID: "u") }

    let text = String(decoding: VolumeMetrics().text(VolumeManager(found: found), others: [:]), as: UTF8.self)

    #expect(text.contains(#"{plugin_name="kubernetes.io/csi",state="actual_state_of_world"} 2"#))
    #expect(!text.contains("kubernetes.io/csi:"))
  }

  /// Files and paths as 0.3.0 stores them, which every later release must find.
  @Test func storedRecordsAreFound() throws {
    let data = #"{"driverName":"d","specVolID":"pv","volumeHandle":"abc","volumeLifecycleMode":"Persistent"}"#
    let csi = root + "/plugins/kubernetes.io/csi"
    let stage = csi + "/d/ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
    for directory in [stage, root + "/pods/u/volumes/kubernetes.io~csi/pv", csi + "/volumeDevices/raw/data"] {
      try VolumeLayout.makeDirectories(directory)
      try SmallFile.replace(directory + "/vol_data.json", with: Array(data.utf8))
    }
    try VolumeLayout.makeDirectories(csi + "/volumeDevices/staging/raw")
    let record = VolumeRecord(driver: "d", handle: "abc", name: "pv")
    let raw = VolumeRecord(driver: "d", handle: "abc", name: "raw", isBlock: true)

    #expect(
      try layout.found() == [
        FoundVolume(raw, podUID: nil), FoundVolume(record, podUID: nil), FoundVolume(record, podUID: "u"),
      ])
    #expect(layout.stagingPath(record) == stage + "/globalmount")
  }
}
