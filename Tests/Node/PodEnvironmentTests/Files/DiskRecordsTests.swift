import Testing

@testable import PodEnvironment

struct DiskRecordsTests {
  private let scratch = Scratch()

  private func records(hasDisk: Bool) -> DiskRecords { DiskRecords(root: scratch.path) { _ in hasDisk } }

  @Test func theEmptyMountPointOfADiskIsRefusedUntilTheDiskIsBack() throws {
    let path = try scratch.directory("disk").path
    try records(hasDisk: true).check(path, volumeUID: "a")

    let problem = failure { try records(hasDisk: false).check(path, volumeUID: "a") }

    #expect(problem?.contains("a disk was mounted there") == true)
    #expect([false, true].map { records(hasDisk: $0).isDiskMissing(at: path) } == [true, false])
    try records(hasDisk: true).check(path, volumeUID: "a")
  }

  @Test(arguments: [true, false]) func aNewVolumeOrDataInTheDirectoryEndsTheRecord(isNew: Bool) throws {
    let path = try scratch.directory("disk").path
    try records(hasDisk: true).check(path, volumeUID: "a")
    if !isNew { try scratch.write("moved", to: "disk/file") }

    try records(hasDisk: false).check(path, volumeUID: isNew ? "b" : "a")

    #expect(try scratch.directory("plugins/kubernetes.io/local-volume/disks").names() == [])
  }

  /// The record of /tmp as 0.4.0 stores it, which every later release must find.
  @Test func theStoredRecordIsFound() throws {
    let file =
      "plugins/kubernetes.io/local-volume/disks/e9671acd244849c57167c658fa2f969752048f7ab184a3dcf5c46cb4d56ae124"
    try scratch.write("a\n", to: file)

    try records(hasDisk: true).check("/tmp", volumeUID: "b")

    #expect(scratch.text(file) == "b\n")
  }
}
