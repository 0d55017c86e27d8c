import Testing

@testable import PodEnvironment

struct MountedVolumesTests {
  private let target = "/pods/u/volumes/kubernetes.io~csi/pv/mount"

  @Test(arguments: [
    ("rw shared:1 - ext4 /dev/a rw,seclabel", true), ("rw - ext4 /dev/a rw", false),
    ("ro,noatime - ext4 /dev/a rw,seclabel", false), ("rw - nfs4 s:/x rw,seclabel", false),
  ])
  func onlyAWritableFileSystemWithLabelsIsRelabelled(fields: String, isRelabelled: Bool) {
    let volumes = MountedVolumes(podUID: "u", table: Array("1 2 0:3 / /real\(target) \(fields)\n".utf8))

    #expect(volumes.contains("/link" + target))
    #expect(volumes.canBeRelabelled("/link" + target) == isRelabelled)
  }

  @Test func aBindMountOfTheEmptyMountPointIsNotTheVolume() {
    let volumes = MountedVolumes(podUID: "u", table: Array("1 2 0:3 \(target) /x rw - ext4 /dev/a rw\n".utf8))
    #expect(!volumes.contains(target))
  }
}
