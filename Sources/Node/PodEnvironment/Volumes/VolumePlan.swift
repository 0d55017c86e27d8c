internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// What one of a pod's volumes is made of, as far as the pod's spec says.
struct VolumePlan: Equatable, Sendable {
  enum Source: Equatable, Sendable {
    case emptyDir(Medium)
    case hostPath(NodePath)
    /// Also configMap, secret and downwardAPI volumes, which are projections with one source.
    case projected(Projection, Medium)
    case claim(ClaimedVolume)
    /// An inline `csi` or `nfs` volume.
    case mounted(Volume)
    /// The runtime mounts it.
    case image
  }

  enum Medium: Equatable, Sendable {
    case disk
    case memory(bytes: Int64?)
    case hugePages(size: Int64)
  }

  /// What the plans need of the whole pod. It is found once, as a pod may have thousands of volumes.
  private struct Uses {
    var mounts: Set<String>
    var devices: Set<String>
    var writtenClaims: Set<String>

    init(_ pod: Pod) {
      let containers = pod.containersOfAllKinds
      mounts = Set(containers.flatMap(\.volumeMounts).map(\.name))
      devices = Set(containers.flatMap(\.volumeDevices).map(\.name))
      let writable = pod.spec.volumes.filter { $0.persistentVolumeClaim?.readOnly != true }
      writtenClaims = Set(writable.compactMap { pod.claimName(of: $0) })
    }
  }

  /// Bounds the work that one pod can give the volume manager.
  private static let maxMountedVolumes = 256

  /// A valid file name.
  let name: String
  let source: Source
  /// Whether a container has it in `volumeMounts`, or in `volumeDevices`.
  let isDirectory, isDevice: Bool

  var projection: Projection? { if case .projected(let projection, _) = source { projection } else { nil } }

  /// The name of upstream's plugin, for metrics. Nil if the volume manager counts the volume.
  var plugin: String? {
    switch source {
    case .emptyDir: "kubernetes.io/empty-dir"
    case .hostPath: "kubernetes.io/host-path"
    case .projected(let projection, _): "kubernetes.io/" + projection.kind.rawValue
    case .claim, .mounted, .image: nil
    }
  }

  /// Whether the volume, once it is ready at `path`, is a file system that the volume manager has mounted.
  func isMounted(at path: String, podUID: String) -> Bool {
    switch source {
    case .mounted: !isDevice
    // A claim may also lead to a directory of the node. The API would tell, but may be down when the kubelet restarts.
    case .claim: path.contains("/pods/\(podUID)/volumes/")
    case .emptyDir, .hostPath, .projected, .image: false
    }
  }

  /// Plans the volumes that a container uses. As in upstream, the others are not set up.
  static func all(of pod: Pod, allocatable: FieldMap<Quantity>) throws(PodEnvironmentError) -> [VolumePlan] {
    let mounted = pod.spec.volumes.count { $0.csi != nil || $0.nfs != nil || pod.claimName(of: $0) != nil }
    guard mounted <= maxMountedVolumes else {
      throw PodEnvironmentError("a pod may have at most \(maxMountedVolumes) claims and csi or nfs volumes")
    }
    var plans: [VolumePlan] = []
    let uses = Uses(pod)
    for volume in pod.usedVolumes {
      do { plans.append(try VolumePlan(volume, of: pod, uses, allocatable: allocatable)) } catch {
        throw error.inVolume(volume.name)
      }
    }
    return plans
  }

  private init(_ volume: Volume, of pod: Pod, _ uses: Uses, allocatable: FieldMap<Quantity>)
    throws(PodEnvironmentError)
  {
    name = try volume.name.checkedAsFileName()
    isDirectory = uses.mounts.contains(volume.name)
    isDevice = uses.devices.contains(volume.name)
    func memory(_ limit: Quantity?) -> Medium {
      let limits = [limit, pod.memoryLimit, allocatable["memory"]].compactMap { $0?.value }
      return .memory(bytes: limits.filter { $0 > 0 }.min())
    }
    if let projection = Projection(volume) {
      source = .projected(projection, projection.kind == .configMap ? .disk : memory(nil))
    } else if let hostPath = volume.hostPath {
      source = .hostPath(try NodePath(hostPath))
    } else if let claim = pod.claimName(of: volume) {
      // Two volumes with one claim share a mount, which must suit both.
      source = .claim(
        ClaimedVolume(
          key: ObjectKey(namespace: pod.namespace, name: claim),
          isReadOnly: volume.persistentVolumeClaim?.readOnly ?? false, isEphemeral: volume.ephemeral != nil,
          hasWriter: uses.writtenClaims.contains(claim)))
    } else if volume.csi != nil || volume.nfs != nil {
      source = .mounted(volume)
    } else if volume.image != nil {
      source = .image
    } else if let type = volume.json.object?.keys.sorted().first(where: { $0 != "name" && $0 != "emptyDir" })
    {
      throw PodEnvironmentError(
        "volumes of type \(type) are not supported on this node. Use emptyDir, hostPath, configMap, secret, "
          + "downwardAPI, projected, image, csi, nfs or a claim")
    } else {
      switch volume.emptyDir?.medium ?? "" {
      case "": source = .emptyDir(.disk)
      case "Memory": source = .emptyDir(memory(volume.emptyDir?.sizeLimit))
      case let medium where medium == "HugePages" || medium.hasPrefix("HugePages-"):
        source = .emptyDir(.hugePages(size: try pod.hugePageSize(forMedium: medium)))
      case let medium:
        throw PodEnvironmentError(
          "the medium \(goQuoted(medium)) is not supported. Use Memory, HugePages, or none")
      }
    }
  }
}

/// All that is needed to create a volume without the API server.
enum VolumeContent: Sendable {
  case emptyDir(VolumePlan.Medium, GroupOwnership?)
  case projected(Projection.Kind, VolumePlan.Medium, Payload)
  case nodePath(NodePath)
  case image
}
