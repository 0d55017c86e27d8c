internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// A pod that creates or deletes the directory of one volume on its node. It works with any kubelet.
struct LocalPathHelper: Equatable, Sendable {
  typealias Job = LocalPathPod.Job

  /// Its value is the namespace of the volume's claim.
  static let claimNamespaceLabel = "tern.dev/local-path-namespace"

  var job: Job
  var claimNamespace: String
  var volumeName: String
  var nodeName: String
  /// The directory on the node that holds the volume's directory.
  var parent: String

  static func key(_ job: Job, volumeName: String) -> ObjectKey {
    ObjectKey(namespace: LocalPathPod.namespace, name: job.namePrefix + volumeName)
  }

  var key: ObjectKey { Self.key(job, volumeName: volumeName) }

  /// The scripts are constants, and get the directory as an argument.
  private var script: String {
    switch job {
    // Any user of a pod can write to the volume, and only root can get to it on the node.
    case .create: #"chmod 700 /volumes && mkdir -p "$1" && chmod 777 "$1""#
    case .delete:
      #"if grep -qF " $1" /proc/self/mountinfo; then echo "a file system is mounted in the volume"; exit 1; fi; "#
        + #"rm -rf "$1""#
    }
  }

  /// A kubelet admits a critical pod under pressure, but also preempts others for it if the node is full.
  func pod(image: String, isCritical: Bool) -> Pod {
    var container = Container()
    container.name = "helper"
    container.image = image
    container.imagePullPolicy = "IfNotPresent"
    container.command = ["sh", "-c", script, "sh", "/volumes/\(volumeName)"]
    container.terminationMessagePolicy = "FallbackToLogsOnError"
    container.securityContext = SecurityContext.with { $0.runAsUser = 0 }
    var mount = VolumeMount()
    mount.name = "volumes"
    mount.mountPath = "/volumes"
    container.volumeMounts = [mount]

    var volume = Volume()
    volume.name = "volumes"
    volume.hostPath = HostPathVolumeSource.with {
      $0.path = parent
      $0.type = "DirectoryOrCreate"
    }

    var pod = Pod()
    pod.metadata.namespace = key.namespace
    pod.metadata.name = key.name
    pod.metadata.labels = [LocalPathPod.label: volumeName, Self.claimNamespaceLabel: claimNamespace]
    pod.spec.nodeName = nodeName
    pod.spec.containers = [container]
    pod.spec.volumes = [volume]
    pod.spec.restartPolicy = .never
    pod.spec.terminationGracePeriodSeconds = 1
    // It uses no network, and starts faster without one of its own.
    pod.spec.hostNetwork = true
    pod.spec.automountServiceAccountToken = false
    pod.spec.enableServiceLinks = false
    if isCritical { pod.spec.priorityClassName = "system-node-critical" }
    pod.spec.tolerations = [Toleration.with { $0.operator = "Exists" }]
    return pod
  }

  static func failure(of pod: Pod) -> String {
    let output = pod.status.containerStatuses.first?.state.terminated?.message ?? ""
    let cause = (output.isEmpty ? pod.status.message : output).prefix(500).split(whereSeparator: \.isNewline)
    return (["pod \(pod.key) failed on node \(pod.spec.nodeName)"] + cause.map(String.init)).joined(
      separator: ": ")
  }
}

extension LocalPathPod.Job {
  var failureReason: String { self == .create ? "ProvisioningFailed" : "VolumeFailedDelete" }
}
