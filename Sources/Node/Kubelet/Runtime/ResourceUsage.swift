package import KubeObject

/// What the node and its pods use at one time. Whatever was not measured is nil.
package struct ResourceUsage: Equatable, Sendable {
  package struct CPU: Equatable, Sendable {
    package var time: Timestamp
    /// Since the start.
    package var usageNanoseconds: Int
    /// Since the sample before.
    package var nanocores: Int?

    package init(time: Timestamp, usageNanoseconds: Int, nanocores: Int? = nil) {
      self.time = time
      self.usageNanoseconds = usageNanoseconds
      self.nanocores = nanocores
    }
  }

  package struct Memory: Equatable, Sendable {
    package var time: Timestamp
    package var workingSetBytes: Int
    /// The capacity or the limit, less the working set.
    package var availableBytes: Int?
    package var usageBytes: Int?
    package var rssBytes: Int?
    package var swapBytes: Int?
    /// The node's swap space, or a cgroup's limit if it has one. In cgroup v1 that includes the memory.
    package var swapLimitBytes: Int?
    package var pageFaults: Int?
    package var majorPageFaults: Int?

    package init(time: Timestamp, workingSetBytes: Int, availableBytes: Int? = nil) {
      self.time = time
      self.workingSetBytes = workingSetBytes
      self.availableBytes = availableBytes
    }
  }

  package struct FileSystem: Equatable, Sendable {
    package var capacityBytes: Int
    package var availableBytes: Int
    package var usedBytes: Int
    /// 0 on a file system that has no fixed number of them.
    package var inodes: Int
    package var inodesFree: Int

    package init(capacityBytes: Int, availableBytes: Int, usedBytes: Int, inodes: Int, inodesFree: Int) {
      self.capacityBytes = capacityBytes
      self.availableBytes = availableBytes
      self.usedBytes = usedBytes
      self.inodes = inodes
      self.inodesFree = inodesFree
    }
  }

  /// What a directory takes of its file system.
  package struct Disk: Equatable, Sendable {
    package var bytes: Int
    package var inodes: Int

    package init(bytes: Int = 0, inodes: Int = 0) {
      self.bytes = bytes
      self.inodes = inodes
    }

    /// Nil if none was measured.
    package static func sum(_ disks: [Disk?]) -> Disk? {
      let measured = disks.compactMap { $0 }
      guard !measured.isEmpty else { return nil }
      return Disk(bytes: measured.map(\.bytes).clampedSum, inodes: measured.map(\.inodes).clampedSum)
    }
  }

  package struct Processes: Equatable, Sendable {
    package var limit: Int
    package var count: Int

    package init(limit: Int, count: Int) {
      self.limit = limit
      self.count = count
    }
  }

  package struct Container: Equatable, Sendable {
    package var name: String
    package var startTime: Timestamp?
    package var cpu: CPU?
    package var memory: Memory?
    package var writableLayer: Disk?
    package var logs: Disk?

    package init(name: String) { self.name = name }
  }

  package struct Pod: Equatable, Sendable {
    package var uid: String
    package var namespace: String
    package var name: String
    package var startTime: Timestamp?
    package var cpu: CPU?
    package var memory: Memory?
    package var processCount: Int?
    package var containers: [Container] = []
    /// The disk usage of the instances that have exited and are still kept.
    package var exitedContainers: [Container] = []
    /// The `emptyDir` volumes on the disk, by name.
    package var volumes: [String: Disk] = [:]
    /// The hosts file, termination logs and ConfigMap volumes.
    package var kubeletFiles: Disk?
    /// What the runtime keeps outside the writable layers, such as resolv.conf.
    package var runtimeFiles: Disk?
    /// Files that are deleted but that the pod holds open. They may be those of a claim, so they count only for the
    /// order of eviction.
    package var deletedOnNodeDisk: Disk?
    package var deletedOnImageDisk: Disk?

    /// What counts towards the pod's limit. That leaves room only for the containers that run at one time.
    package var ephemeralStorage: Disk? {
      let parts: [Disk?] = containers.flatMap { [$0.writableLayer, $0.logs] }
      return .sum(parts + [kubeletFiles, runtimeFiles, .sum(Array(volumes.values))])
    }

    package init(uid: String, namespace: String, name: String) {
      self.uid = uid
      self.namespace = namespace
      self.name = name
    }
  }

  /// When the measurement began.
  package var time: Timestamp
  /// When the machine was booted.
  package var startTime: Timestamp?
  package var cpu: CPU?
  package var memory: Memory?
  /// The one with the kubelet's root directory.
  package var nodeFileSystem: FileSystem?
  /// The one with the images and the writable layers.
  package var imageFileSystem: FileSystem?
  /// Whether those two differ.
  package var hasDedicatedImageFileSystem = false
  /// Unused images were being removed, so more space may be about to become free.
  package var isCollectingImages = false
  package var processes: Processes?
  package var pods: [Pod] = []

  package init(time: Timestamp) { self.time = time }
}
