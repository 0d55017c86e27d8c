internal import Glibc
internal import Host
internal import KubeObject
internal import Primitives

/// The manifests in a folder and its subfolders, at one moment. It is equal to an earlier one if none has changed.
package struct AddonFolder: Sendable, Equatable {
  private static let maxEntries = 10_000
  private static let writableByAll = "every user can write it; run chmod o-w"
  /// `F_SETSIG` and `F_SETLEASE` of fcntl(2).
  private static let (setSignal, setLease): (Int32, Int32) = (10, 1024)

  private let directory: String
  /// What changes with each file's content.
  private(set) var stamps: [String: Result<FileStamp, AddonProblem>] = [:]
  /// Named as in `FolderView`.
  private(set) var subfolders: Set<String> = []
  private(set) var mounts: Set<String> = []
  private var entries = 0
  let inode: UInt

  /// Fails if the folder is missing.
  package init?(_ directory: String) {
    guard let status = try? FileStatus(directory) else { return nil }
    (self.directory, inode) = (directory, status.inode)
    scan("", within: [])
  }

  package static func == (one: Self, other: Self) -> Bool {
    one.stamps == other.stamps && one.inode == other.inode && one.subfolders == other.subfolders
      && one.mounts == other.mounts
  }

  func read(_ name: String) -> Result<Manifest, AddonProblem> {
    Result { () throws(AddonProblem) in
      _ = try stamps[name]?.get()
      let bytes: [UInt8]
      do throws(FileError) {
        bytes = try SmallFile.read("\(directory)/\(name)", limit: Manifest.limits.maxBytes)
      } catch {
        throw AddonProblem(message: "cannot be read: \(error.cause)")
      }
      return try Manifest(bytes, namespace: NamespaceFolder.namespace(of: name))
    }
  }

  private mutating func scan(_ name: String, within parents: [[UInt]]) {
    let path = "\(directory)/\(name)"
    entries += 1
    guard entries <= Self.maxEntries else { return refuse("", "has over \(Self.maxEntries) entries") }
    let status: FileStatus
    // A dangling link of any name may have led to a folder of manifests.
    do {
      status = try FileStatus(path)
    } catch {
      return refuse(name, "cannot be read: \(errnoText(error.code))")
    }
    let identity = [status.device, status.inode]
    if status.kind == .directory {
      guard !parents.contains(identity) else { return }
      // Whoever can add a file can create any object.
      guard status.permissions & S_IWOTH == 0 else { return refuse(name, Self.writableByAll) }
      let prefix = name.isEmpty ? "" : name + "/"
      if !name.isEmpty { subfolders.insert(prefix) }
      if let above = try? FileStatus(path + "/.."), above.device != status.device { mounts.insert(prefix) }
      do {
        for child in try Directories.names(in: path) where !child.hasPrefix(".") && child != "__MACOSX" {
          scan(prefix + child, within: parents + [identity])
        }
      } catch {
        refuse(name, "cannot be read: \(error.cause)")
      }
    } else if Manifest.isManifest(String(name.split(separator: "/").last ?? "")) {
      guard let stamp = FileStamp(status: status) else { return refuse(name, "is not a regular file") }
      guard status.permissions & S_IWOTH == 0 else { return refuse(name, Self.writableByAll) }
      guard !Self.hasWriter(path) else { return refuse(name, "a program is still writing it") }
      stamps[name] = .success(stamp)
    }
  }

  private mutating func refuse(_ name: String, _ message: String) {
    stamps[name] = .failure(AddonProblem(message: message))
  }

  /// A stalled download can end between two objects. The kernel grants no read lease while a file is open for writing.
  private static func hasWriter(_ path: String) -> Bool {
    let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard file >= 0 else { return false }
    defer { close(file) }
    // Network file systems refuse leases for other reasons too. Like overlays, they have the major number 0.
    guard let status = FileStatus(descriptor: file), status.device & 0xFFF00 != 0 else { return false }
    // A writer that comes meanwhile causes a signal. The default one would end this process.
    guard fcntl(file, setSignal, SIGURG) == 0 else { return false }
    return fcntl(file, setLease, F_RDLCK) != 0 && errno == EAGAIN
  }
}
