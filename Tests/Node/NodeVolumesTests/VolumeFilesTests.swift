import FoundationEssentials
import Glibc
import Host
import KubeObject
import KubeTypes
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

  /// Returns the command lines. `blkid` prints `signatures`, and no program is really run.
  private func commands(signatures: String = "", _ body: (BuiltInMounts) async throws -> Void) async throws
    -> [String]
  {
    let lines = Mutex<[String]>([])
    let mounts = BuiltInMounts(layout: layout) { program, arguments in
      guard program != "blkid" else { return signatures }
      lines.withLock { $0.append(([program] + arguments).joined(separator: " ")) }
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
    #expect(layout.found() == [FoundVolume(record, podUID: nil), FoundVolume(record, podUID: "u")])

    try layout.removePublication(record, "u")
    #expect(layout.found() == [FoundVolume(record, podUID: nil)])
    try layout.removeStage(record)
    #expect(layout.found() == [])
  }

  @Test func dataThatADriverLeavesIsNotDeleted() throws {
    let record = VolumeRecord(driver: "d", handle: "h", name: "pv")
    try layout.recordPublication(record, "u")
    try VolumeLayout.makeDirectories(layout.targetPath(record, "u") + "/data")

    #expect(throws: FileError.self) { try layout.removePublication(record, "u") }
    #expect(layout.found() == [FoundVolume(record, podUID: "u")])
  }

  @Test func anExportIsMountedWithItsOptions() async throws {
    let use = try use("nfs: {server: 'fd00::1', path: /x, readOnly: true}, mountOptions: [hard, vers=4.1]")
    let lines = try await commands { try await $0.publish(use) }
    let target = root + "/pods/u/volumes/kubernetes.io~nfs/pv"
    #expect(lines == ["mount -t nfs -o hard,vers=4.1,ro -- [fd00::1]:/x \(target)"])
  }

  @Test(arguments: [("", 0, true), ("", 1, false), ("PTTYPE=gpt", 0, false), ("TYPE=xfs", 0, false)])
  func onlyABlankDeviceIsFormatted(signatures: String, lastByte: UInt8, isFormatted: Bool) async throws {
    let (device, use) = (root + "/device", try use("local: {path: /d}"))
    try SmallFile.replace(device, with: [UInt8](repeating: 0, count: (1 << 20) - 1) + [lastByte])

    let lines = try await commands(signatures: signatures) {
      _ = try? await $0.prepareFileSystem(on: device, for: use)
    }

    #expect(lines == (isFormatted ? ["mkfs.ext4 -q -m0 \(device)"] : []))
  }
}
