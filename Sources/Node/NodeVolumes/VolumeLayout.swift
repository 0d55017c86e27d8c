internal import CLinux
internal import Glibc
internal import Host
internal import KubeObject
internal import PKI
internal import VolumeManager

/// Where volumes are mounted and recorded, in upstream's layout. The methods that can throw block.
///
///     pods/UID/volumes/kubernetes.io~csi/NAME/{mount,vol_data.json}
///     pods/UID/volumes/kubernetes.io~{local-volume,nfs}/NAME
///     pods/UID/volumeDevices/kubernetes.io~{csi,local-volume}/NAME        a link to the device
///     plugins/kubernetes.io/csi/DRIVER/SHA256/{globalmount,vol_data.json}
///     plugins/kubernetes.io/csi/volumeDevices/{staging/NAME,publish/NAME/UID,NAME/data/vol_data.json}
///     plugins/kubernetes.io/local-volume/mounts/NAME
///
/// Nothing is removed recursively. The kernel refuses to remove a mount point or a directory with contents, so no
/// volume loses data here, whatever its driver claims to have done.
struct VolumeLayout: Sendable {
  private static let dataFile = "/vol_data.json"

  let root: String
  let nodeName: String

  private var csi: String { root + "/plugins/kubernetes.io/csi" }
  private var devices: String { csi + "/volumeDevices" }
  private var localMounts: String { root + "/plugins/kubernetes.io/local-volume/mounts" }

  // MARK: Paths

  func stagingPath(_ record: VolumeRecord) -> String {
    guard record.plugin == .csi else { return "\(localMounts)/\(record.name)" }
    return record.isBlock ? "\(devices)/staging/\(record.name)" : dataDirectory(record) + "/globalmount"
  }

  /// Where the driver puts the volume for a pod.
  func targetPath(_ record: VolumeRecord, _ podUID: String) -> String {
    guard record.plugin == .csi else { return podEntry(record, podUID) }
    return record.isBlock
      ? "\(devices)/publish/\(record.name)/\(podUID)" : podEntry(record, podUID) + "/mount"
  }

  /// What containers get.
  func containerSource(_ record: VolumeRecord, _ podUID: String) -> String {
    record.isBlock ? podEntry(record, podUID) : targetPath(record, podUID)
  }

  private func podEntry(_ record: VolumeRecord, _ podUID: String) -> String {
    podFolder(record.plugin, isBlock: record.isBlock, podUID) + "/" + record.name
  }

  private func podFolder(_ plugin: VolumeRecord.Plugin, isBlock: Bool, _ podUID: String) -> String {
    "\(root)/pods/\(podUID)/\(isBlock ? "volumeDevices" : "volumes")/kubernetes.io~\(plugin.rawValue)"
  }

  private func dataDirectory(_ record: VolumeRecord) -> String {
    record.isBlock
      ? "\(devices)/\(record.name)/data"
      : "\(csi)/\(record.driver)/\(Hex.encode(SHA256.hash(Array(record.handle.utf8))))"
  }

  // MARK: Recording

  func recordStage(_ record: VolumeRecord) throws {
    if record.plugin == .csi { try write(record, in: dataDirectory(record)) }
    try Self.makeDirectories(stagingPath(record))
  }

  /// `device` is what the link of a raw block volume leads to, if that is not its target path.
  func recordPublication(_ record: VolumeRecord, _ podUID: String, device: String? = nil) throws {
    let entry = podEntry(record, podUID)
    guard record.isBlock else {
      return record.plugin == .csi ? try write(record, in: entry) : try Self.makeDirectories(entry)
    }
    if record.plugin == .csi {
      try write(record, in: dataDirectory(record))
      try Self.makeDirectories("\(devices)/publish/\(record.name)")
    }
    try Self.makeDirectories(podFolder(record.plugin, isBlock: true, podUID))
    guard symlink(device ?? targetPath(record, podUID), entry) == 0 || errno == EEXIST else {
      throw FileError(action: "create", path: entry, errno: errno)
    }
  }

  func removeStage(_ record: VolumeRecord) throws {
    let path = stagingPath(record)
    // A driver may leave notes beside a raw block volume. A mount point would give EBUSY, so these are not on a volume.
    if record.isBlock, rmdir(path) != 0, errno == ENOTEMPTY {
      for name in try Self.names(in: path) { unlink("\(path)/\(name)") }
    }
    try Self.remove(path)
    guard record.plugin == .csi else { return }
    try removeData(of: record)
  }

  func removePublication(_ record: VolumeRecord, _ podUID: String) throws {
    try Self.remove(targetPath(record, podUID))
    guard record.plugin == .csi else { return }
    if !record.isBlock { try Self.removeRecord(in: podEntry(record, podUID)) }
    try Self.remove(podEntry(record, podUID))
    if record.isBlock { try removeData(of: record) }
  }

  /// A raw block volume has one file for its stage and all its publications, which goes with the last of them.
  private func removeData(of record: VolumeRecord) throws {
    if record.isBlock {
      let isPublished = rmdir("\(devices)/publish/\(record.name)") != 0 && errno != ENOENT
      let isLinked = try Self.names(in: root + "/pods").contains { Self.exists(podEntry(record, $0)) }
      guard !isPublished, !isLinked, !Self.exists(stagingPath(record)) else { return }
    }
    try Self.removeRecord(in: dataDirectory(record))
    rmdir(dataDirectory(record))
    if record.isBlock { rmdir("\(devices)/\(record.name)") }
  }

  private static func removeRecord(in directory: String) throws {
    // A crash while the record was written leaves this file, which would keep the directory for good.
    unlink(directory + dataFile + ".new")
    try remove(directory + dataFile)
  }

  private func write(_ record: VolumeRecord, in directory: String) throws {
    let data: JSONValue = [
      "attachmentID": .string(record.attachmentName(on: nodeName)), "driverName": .string(record.driver),
      "nodeName": .string(nodeName), "specVolID": .string(record.name),
      "volumeHandle": .string(record.handle),
      "volumeLifecycleMode": record.isInline ? "Ephemeral" : "Persistent",
    ]
    guard Self.read(directory, name: record.name, isBlock: record.isBlock) != record else { return }
    try Self.makeDirectories(directory)
    try SmallFile.replace(directory + Self.dataFile, with: Array((data.text + "\n").utf8), mode: 0o600)
  }

  // MARK: Finding

  func hasStage(_ record: VolumeRecord) -> Bool { Self.exists(stagingPath(record)) }

  /// All that is recorded. It looks at no mount point, so storage that hangs does not hold up the kubelet's start.
  /// `warn` gets each directory whose record cannot be read. It throws if a directory cannot be listed, because a
  /// volume that the Node does not report as in use may be detached under its pod.
  func found(warn: (String) -> Void = { _ in }) throws -> [FoundVolume] {
    func read(_ directory: String, name: String? = nil, isBlock: Bool = false) -> VolumeRecord? {
      let record = Self.read(directory, name: name, isBlock: isBlock)
      if record == nil { warn(directory) }
      return record
    }
    func blockRecord(_ name: String) -> VolumeRecord? {
      read("\(devices)/\(name)/data", name: name, isBlock: true)
    }
    var stages = try Self.names(in: localMounts).map { VolumeRecord(local: $0, isBlock: false) }
    stages += try Self.names(in: devices + "/staging").compactMap(blockRecord)
    for driver in try Self.names(in: csi) where driver != "volumeDevices" {
      stages += try Self.names(in: "\(csi)/\(driver)").compactMap { read("\(csi)/\(driver)/\($0)") }
    }
    var found = stages.map { FoundVolume($0, podUID: nil) }
    for uid in try Self.names(in: root + "/pods") {
      func names(_ plugin: VolumeRecord.Plugin, isBlock: Bool = false) throws -> [String] {
        try Self.names(in: podFolder(plugin, isBlock: isBlock, uid))
      }
      // A stage that was found without its pod would be undone under that pod.
      var records = try names(.csi).compactMap { name in
        read(podFolder(.csi, isBlock: false, uid) + "/" + name, name: name)
          ?? stages.first { $0.plugin == .csi && !$0.isBlock && $0.name == name }
      }
      records += try names(.csi, isBlock: true).compactMap(blockRecord)
      records += try names(.local).map { VolumeRecord(local: $0, isBlock: false) }
      records += try names(.local, isBlock: true).map { VolumeRecord(local: $0, isBlock: true) }
      records += try names(.nfs).map { VolumeRecord(nfs: $0, podUID: uid) }
      found += records.map { FoundVolume($0, podUID: uid) }
    }
    return found
  }

  private static func read(_ directory: String, name: String? = nil, isBlock: Bool = false) -> VolumeRecord? {
    guard let bytes = try? SmallFile.read(directory + dataFile, limit: 1 << 20),
      let data = try? JSONValue.parse(bytes), let driver = data["driverName"]?.string,
      let handle = data["volumeHandle"]?.string
    else { return nil }
    return VolumeRecord(
      driver: driver, handle: handle, name: name ?? data["specVolID"]?.string ?? handle, isBlock: isBlock,
      isInline: data["volumeLifecycleMode"]?.string == "Ephemeral")
  }

  // MARK: Files

  static func makeDirectories(_ path: String) throws { try Directories.create(path, mode: 0o750) }

  private static func remove(_ path: String) throws {
    guard unlink(path) != 0, errno != ENOENT, errno != EISDIR || rmdir(path) != 0 else { return }
    throw FileError(action: "remove", path: path, errno: errno)
  }

  private static func exists(_ path: String) -> Bool {
    FileStatus.kind(of: path, followingLink: false) != nil
  }

  /// A stray file where a directory may be holds no volumes.
  private static func names(in directory: String) throws(FileError) -> [String] {
    do { return try Directories.names(in: directory) } catch {
      guard error.code == ENOTDIR else { throw error }
      return []
    }
  }
}
