/// All that one scrape of `/metrics/cadvisor` has measured.
package struct NodeSnapshot: Sendable {
  package struct FileSystem: Sendable {
    package let device: DeviceNumber
    package var usedBytes: Int
    package var capacityBytes: Int
    package var inodes: Int
    package var inodesFree: Int

    package init(device: DeviceNumber, usedBytes: Int, capacityBytes: Int, inodes: Int, inodesFree: Int) {
      (self.device, self.usedBytes, self.capacityBytes) = (device, usedBytes, capacityBytes)
      (self.inodes, self.inodesFree) = (inodes, inodesFree)
    }
  }

  package struct Cgroup: Sendable {
    package let labels: CgroupLabels
    package let sample: CgroupSample
    /// In seconds since 1970.
    package var startTime: Int64?
    package var interfaces: [InterfaceCounters] = []
    package var fileSystems: [FileSystem] = []

    package init(labels: CgroupLabels, sample: CgroupSample, startTime: Int64? = nil) {
      (self.labels, self.sample, self.startTime) = (labels, sample, startTime)
    }
  }

  package struct Machine: Sendable {
    package var bootID = ""
    package var machineID = ""
    package var systemUUID = ""
    package var cores = 0
    package var memoryBytes = 0
    package var swapBytes = 0

    package init() {}
  }

  /// In seconds since 1970.
  package let time: Int64
  /// Nil if it could not be read.
  package var machine: Machine?
  package var cgroups: [Cgroup] = []
  package var deviceNames = DeviceNames()

  package init(time: Int64) { self.time = time }
}
