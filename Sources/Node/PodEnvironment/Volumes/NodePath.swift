internal import KubeObject
internal import KubeTypes

/// A volume that is a path on the node: a hostPath, or one that the volume manager has mounted.
struct NodePath: Equatable, Sendable {
  enum PathType: String, Sendable {
    case unchecked = ""
    case directory = "Directory"
    case directoryOrCreate = "DirectoryOrCreate"
    case file = "File"
    case fileOrCreate = "FileOrCreate"
    case socket = "Socket"
    case characterDevice = "CharDevice"
    case blockDevice = "BlockDevice"
    /// The directory of a volume that has been mounted.
    case local
  }

  let path: String
  let type: PathType
  var isReadOnly = false
  var ownership: GroupOwnership?

  init(_ path: String, type: PathType) throws(PodEnvironmentError) {
    guard !path.isEmpty, !path.pathComponents.contains(".."), !path.utf8.contains(0) else {
      throw PodEnvironmentError("the path \(goQuoted(path)) must not be empty or contain '..' or a null byte")
    }
    self.path = path.isAbsolutePath ? path : "/" + path
    self.type = type
  }

  init(_ source: HostPathVolumeSource) throws(PodEnvironmentError) {
    guard let type = PathType(rawValue: source.type ?? ""), type != .local else {
      throw PodEnvironmentError("\(goQuoted(source.type ?? "")) is not a type of hostPath")
    }
    try self.init(source.path, type: type)
  }
}
